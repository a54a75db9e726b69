package io.ringleader.lab.sim;

import java.io.FileNotFoundException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The file names on a {@link MemoryDisk}, and which of them would survive a power loss. */
final class DirectoryTree {
    /**
     * A change of a directory.
     *
     * <p>If a rename moves a file to another directory, a sync of the new directory makes the move durable. If the
     * power fails before that sync, a file that was durable is still in one of the two directories, as in a journaling
     * file system.
     *
     * @param from the path that the change removes; null if the change only creates a name
     * @param to the path that the change creates; null if the change only deletes a name
     */
    private record Change(String directory, String from, String to, SectorFile content) {
        void applyTo(Map<String, SectorFile> files, Set<String> directories) {
            if (from != null) {
                files.remove(from);
            }
            if (to != null && content != null) {
                files.put(to, content);
            } else if (to != null) {
                directories.add(to);
            }
        }

        /** Returns whether this change moved the file at this path to another directory. */
        boolean takesAway(String path) {
            return from != null && from.equals(path) && !parent(from).equals(directory);
        }
    }

    private Map<String, SectorFile> files = new TreeMap<>();
    private Set<String> directories = new TreeSet<>();
    private final Map<String, SectorFile> durableFiles = new TreeMap<>();
    private final Set<String> durableDirectories = new TreeSet<>();
    private final List<Change> unsynced = new ArrayList<>();

    // ---- queries

    Map<String, SectorFile> files() {
        return files;
    }

    /** Returns the file at this path, or null if there is none. */
    SectorFile file(String path) {
        return files.get(path);
    }

    boolean hasDirectory(String path) {
        return path.isEmpty() || directories.contains(path);
    }

    List<String> list(String directory) {
        String prefix = directory.isEmpty() ? "" : directory + "/";
        Set<String> names = new TreeSet<>();
        for (Set<String> paths : List.of(files.keySet(), directories)) {
            for (String path : paths) {
                if (path.startsWith(prefix) && path.indexOf('/', prefix.length()) < 0) {
                    names.add(path.substring(prefix.length()));
                }
            }
        }
        return List.copyOf(names);
    }

    static String parent(String path) {
        int slash = path.lastIndexOf('/');
        return slash < 0 ? "" : path.substring(0, slash);
    }

    void requireDirectory(String directory) throws FileNotFoundException {
        if (!hasDirectory(directory)) {
            throw new FileNotFoundException(directory);
        }
    }

    SectorFile requireFile(String path) throws FileNotFoundException {
        SectorFile content = files.get(path);
        if (content == null) {
            throw new FileNotFoundException(path);
        }
        return content;
    }

    /** Returns the sum of the sizes of all files. A file with two names counts once. */
    long usedBytes() {
        return files.values().stream().distinct().mapToLong(SectorFile::size).sum();
    }

    // ---- changes

    void create(String path, SectorFile content) {
        apply(new Change(parent(path), null, path, content));
    }

    void createDirectory(String path) {
        apply(new Change(parent(path), null, path, null));
    }

    void rename(String from, String to) {
        apply(new Change(parent(to), from, to, files.get(from)));
    }

    void delete(String path) {
        apply(new Change(parent(path), path, null, null));
    }

    private void apply(Change change) {
        change.applyTo(files, directories);
        if (change.content() != null) {
            change.content().path = change.to();
        }
        unsynced.add(change);
    }

    void sync(String directory) {
        List<Change> elsewhere = new ArrayList<>();
        for (Change change : unsynced) {
            if (change.directory().equals(directory)) {
                change.applyTo(durableFiles, durableDirectories);
                elsewhere.removeIf(before -> change.takesAway(before.to()));
            } else {
                elsewhere.add(change);
            }
        }
        unsynced.clear();
        unsynced.addAll(elsewhere);
    }

    /** Removes the name durably, as if it had never existed. */
    void forget(String path) {
        files.remove(path);
        durableFiles.remove(path);
        unsynced.removeIf(change -> path.equals(change.to()));
    }

    /**
     * Simulates a power loss. Only a random part of the unsynced changes survives. This is true for the names of files
     * and for their contents.
     */
    void powerLoss(Random random) {
        for (Change change : survivors(random)) {
            change.applyTo(durableFiles, durableDirectories);
        }
        unsynced.clear();
        durableDirectories.removeIf(directory -> !isReachable(directory));
        durableFiles.keySet().removeIf(file -> !isReachable(file));
        for (SectorFile content : new LinkedHashSet<>(durableFiles.values())) {
            content.powerLoss(random);
        }
        files = new TreeMap<>(durableFiles);
        directories = new TreeSet<>(durableDirectories);
        files.forEach((path, content) -> content.path = path);
    }

    private List<Change> survivors(Random random) {
        if (random.nextBoolean()) {
            return List.copyOf(unsynced.subList(0, random.nextInt(unsynced.size() + 1)));
        }
        return unsynced.stream().filter(change -> random.nextBoolean()).toList();
    }

    private boolean isReachable(String path) {
        String parent = parent(path);
        return parent.isEmpty() || (durableDirectories.contains(parent) && isReachable(parent));
    }

    /** Returns a copy with the same names and contents. In the copy, all names and contents are durable. */
    DirectoryTree copy() {
        DirectoryTree copy = new DirectoryTree();
        files.forEach((path, content) -> copy.files.put(path, content.copy()));
        copy.files.forEach((path, content) -> content.path = path);
        copy.durableFiles.putAll(copy.files);
        copy.directories.addAll(directories);
        copy.durableDirectories.addAll(directories);
        return copy;
    }
}
