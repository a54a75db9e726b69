package io.ringleader.lab.mutants;

import java.io.File;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs tests with changed classes, in this process. Loads the classes of Ringleader from the given directories, and the
 * libraries from the class path.
 */
public final class ChangedClasses extends URLClassLoader {
    /** The class path of this process. */
    public static final String CLASS_PATH =
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));

    private static final String PACKAGE = "io.ringleader.";

    private ChangedClasses(List<URL> directories) {
        super(directories.toArray(URL[]::new), ChangedClasses.class.getClassLoader());
    }

    /** Uses only the classes in these directories. The first directory that has a class supplies it. */
    public static ChangedClasses only(Path... directories) throws MalformedURLException {
        List<URL> urls = new ArrayList<>();
        for (Path directory : directories) {
            urls.add(url(directory));
        }
        return new ChangedClasses(urls);
    }

    /** Uses the classes in this directory instead of the original ones. */
    public static ChangedClasses of(Path directory) throws MalformedURLException {
        List<URL> directories = new ArrayList<>(List.of(url(directory)));
        for (String each : CLASS_PATH.split(File.pathSeparator)) {
            if (!each.endsWith(".jar")) {
                directories.add(url(Path.of(each)));
            }
        }
        return new ChangedClasses(directories);
    }

    private static URL url(Path directory) throws MalformedURLException {
        return directory.toUri().toURL();
    }

    /**
     * Runs a test.
     *
     * @param test the class below {@code io.ringleader} and the method, such as {@code raft.RaftTest#aLeader...}
     * @throws AssertionError if the test fails
     */
    public void run(String test) {
        NamedTests.run(this, test);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded == null && name.startsWith(PACKAGE)) {
                loaded = findClass(name);
            }
            return loaded == null ? super.loadClass(name, resolve) : loaded;
        }
    }
}
