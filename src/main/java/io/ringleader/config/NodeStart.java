package io.ringleader.config;

import java.util.Collection;
import java.util.List;

/**
 * A process of a node, and the file with which it has started.
 *
 * @param process a random number that the node draws at each start
 */
public record NodeStart(long process, FileSettings file) {
    public static List<FileSettings> filesOf(Collection<NodeStart> starts) {
        return starts.stream().map(NodeStart::file).toList();
    }
}
