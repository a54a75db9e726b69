package io.ringleader.node.apply;

import java.util.List;
import java.util.stream.Stream;

/**
 * The last entries of a replica at which a {@code flush_all} took effect. The trash needs to know them.
 *
 * @param lastDurable the last flush that may have removed an item that was not evictable; 0 if there was none
 */
public record Flushes(List<Long> indexes, long lastDurable) {
    static final Flushes NONE = new Flushes(List.of(), 0);
    private static final int MAX = 256;

    Flushes with(long index, boolean isOfCache) {
        Stream<Long> earlier = indexes.stream().skip(indexes.size() < MAX ? 0 : 1);
        return new Flushes(Stream.concat(earlier, Stream.of(index)).toList(), isOfCache ? lastDurable : index);
    }

    public List<Long> after(long index) {
        return indexes.stream().filter(each -> each > index).toList();
    }
}
