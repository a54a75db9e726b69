package io.ringleader.lab.sim;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/**
 * Measures how much heap some objects need, together with everything to which they refer. For example, measures the
 * heap of one simulated node. Does not follow references into the simulator, which all nodes share, except to a {@link
 * Keeper}.
 *
 * <p>The sizes of Java's own collections are estimates, because only their public methods are used.
 */
public final class RetainedHeap {
    private static final String PRODUCT = "io.ringleader.";
    private static final String SIMULATOR = PRODUCT + "lab.";
    private static final int HEADER_BYTES = 16;
    private static final int REFERENCE_BYTES = 4;
    private static final int MAP_ENTRY_BYTES = 40;
    /** An array that fills more than half a region gets regions of its own. The size is the one of bin/ringleader. */
    private static final long REGION_BYTES = 1 << 20;

    private static final int LARGEST_SHOWN = 6;

    /** How much memory an object of a class needs, and its references. */
    private record Layout(long bytes, List<Field> references) {}

    private static final ClassValue<Layout> LAYOUTS = new ClassValue<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
            return layout(type);
        }
    };

    /** @param owner the field that keeps the object */
    private record Found(Object object, String owner) {}

    private final IdentityHashMap<Object, Boolean> seen = new IdentityHashMap<>();
    private final ArrayDeque<Found> open = new ArrayDeque<>();
    private final Map<String, Long> bytesOf = new TreeMap<>();
    private long bytes;

    private RetainedHeap() {}

    public static RetainedHeap of(Iterable<?> roots) {
        RetainedHeap heap = new RetainedHeap();
        roots.forEach(root -> heap.visit(root, "the node"));
        while (!heap.open.isEmpty()) {
            heap.follow(heap.open.poll());
        }
        heap.seen.clear();
        return heap;
    }

    public long bytes() {
        return bytes;
    }

    /** Returns how much of the heap is input that waits in the buffers of connections. */
    public long inputBytes() {
        return bytesOf.getOrDefault(VirtualConnection.class.getSimpleName(), 0L);
    }

    /** Returns how many bytes each field keeps, such as {@code Entry.bytes}. */
    public Map<String, Long> byField() {
        return bytesOf;
    }

    /** Returns the fields that keep the most memory. */
    public String largest() {
        return bytesOf.entrySet().stream()
                .sorted(Comparator.comparing((Map.Entry<String, Long> each) -> -each.getValue()))
                .limit(LARGEST_SHOWN)
                .map(each -> each.getKey() + " " + each.getValue())
                .collect(Collectors.joining(", "));
    }

    private void visit(Object object, String owner) {
        boolean counts = object != null
                && !(object instanceof Enum || object instanceof Class)
                && (object instanceof Keeper || !object.getClass().getName().startsWith(SIMULATOR));
        if (counts && seen.put(object, true) == null) {
            open.add(new Found(object, owner));
        }
    }

    private void add(String owner, long more) {
        bytes += more;
        bytesOf.merge(owner, more, Long::sum);
    }

    private void follow(Found found) {
        Object object = found.object;
        String owner = found.owner;
        Class<?> type = object.getClass();
        if (object instanceof Keeper keeper) {
            keeper.kept().forEach(each -> visit(each, type.getSimpleName()));
        } else if (type.isArray()) {
            add(owner, arrayBytes((long) Array.getLength(object) * bytesOf(type.getComponentType())));
            if (object instanceof Object[] array) {
                for (Object each : array) {
                    visit(each, owner);
                }
            }
        } else if (type.getName().startsWith(PRODUCT)) {
            Layout layout = LAYOUTS.get(type);
            add(owner, layout.bytes);
            for (Field field : layout.references) {
                visit(read(field, object), type.getSimpleName() + "." + field.getName());
            }
        } else {
            followJavas(object, owner);
        }
    }

    /** Follows an object of Java's own classes, whose fields are not accessible. */
    private void followJavas(Object object, String owner) {
        add(owner, HEADER_BYTES);
        if (object instanceof Map<?, ?> map) {
            add(owner, (long) map.size() * MAP_ENTRY_BYTES);
            map.forEach((key, value) -> {
                visit(key, owner);
                visit(value, owner);
            });
        } else if (object instanceof Collection<?> collection) {
            add(owner, (long) collection.size() * REFERENCE_BYTES);
            collection.forEach(each -> visit(each, owner));
        } else if (object instanceof CharSequence text) {
            add(owner, HEADER_BYTES + text.length());
        } else if (object instanceof ByteBuffer buffer && buffer.hasArray()) {
            visit(buffer.array(), owner);
        } else if (object instanceof BitSet bits) {
            add(owner, bits.size() / Byte.SIZE);
        } else if (object instanceof Optional<?> optional) {
            optional.ifPresent(each -> visit(each, owner));
        } else if (object instanceof AtomicReference<?> reference) {
            visit(reference.get(), owner);
        }
    }

    private static long arrayBytes(long contentBytes) {
        long size = HEADER_BYTES + contentBytes;
        return size <= REGION_BYTES / 2 ? size : Math.ceilDiv(size, REGION_BYTES) * REGION_BYTES;
    }

    private static Object read(Field field, Object object) {
        try {
            return field.get(object);
        } catch (IllegalAccessException e) {
            throw new AssertionError(e);
        }
    }

    private static Layout layout(Class<?> type) {
        List<Field> references = new ArrayList<>();
        long size = HEADER_BYTES;
        for (Class<?> each = type; each != null && each.getName().startsWith(PRODUCT); each = each.getSuperclass()) {
            for (Field field : each.getDeclaredFields()) {
                if (Modifier.isStatic(field.getModifiers())) {
                    continue;
                }
                size += bytesOf(field.getType());
                if (!field.getType().isPrimitive()) {
                    field.setAccessible(true);
                    references.add(field);
                }
            }
        }
        return new Layout(size, references);
    }

    private static long bytesOf(Class<?> type) {
        if (type == long.class || type == double.class) {
            return Long.BYTES;
        }
        if (type == short.class || type == char.class) {
            return Short.BYTES;
        }
        return type == byte.class || type == boolean.class ? 1 : REFERENCE_BYTES;
    }
}
