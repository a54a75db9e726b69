package io.ringleader.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/** The beginnings of the keys whose items may be evicted. Immutable; any thread may use it. */
public final class CachePrefixes {
    public static final CachePrefixes NONE = new CachePrefixes(List.of());

    /** Sorted. No prefix begins with another prefix of the list. */
    private final List<String> texts;

    private final byte[][] prefixes;

    public CachePrefixes(Collection<String> all) {
        List<String> shortest = new ArrayList<>();
        for (String text : new TreeSet<>(all)) {
            if (shortest.stream().noneMatch(text::startsWith)) {
                shortest.add(text);
            }
        }
        texts = List.copyOf(shortest);
        prefixes = texts.stream().map(text -> text.getBytes(UTF_8)).toArray(byte[][]::new);
    }

    public List<String> texts() {
        return texts;
    }

    public boolean isEmpty() {
        return prefixes.length == 0;
    }

    public boolean matches(byte[] key, int offset, int length) {
        for (byte[] prefix : prefixes) {
            if (prefix.length <= length
                    && Arrays.equals(prefix, 0, prefix.length, key, offset, offset + prefix.length)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the prefixes of the keys that match both. For example, "v" and "views:" have "views:" in common. */
    public CachePrefixes commonWith(CachePrefixes other) {
        List<String> common = new ArrayList<>();
        for (String own : texts) {
            for (String theirs : other.texts) {
                if (own.startsWith(theirs) || theirs.startsWith(own)) {
                    common.add(own.length() > theirs.length() ? own : theirs);
                }
            }
        }
        return new CachePrefixes(common);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof CachePrefixes that && texts.equals(that.texts);
    }

    @Override
    public int hashCode() {
        return texts.hashCode();
    }

    /** Returns the list as in a configuration file. */
    @Override
    public String toString() {
        return texts.stream().map(text -> '"' + text + '"').toList().toString();
    }
}
