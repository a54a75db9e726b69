package io.ringleader.lab.learn;

import io.ringleader.lab.browser.JsonReader;
import io.ringleader.lab.mutants.ChangedClasses;
import io.ringleader.lab.mutants.Weaver;
import java.io.File;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Loads all classes a second time, with the woven mutants. The running tests keep their own classes, so a chosen
 * variant does not affect them.
 */
final class WovenClasses implements AutoCloseable {
    private final URLClassLoader loader;

    private WovenClasses(URLClassLoader loader) {
        this.loader = loader;
    }

    static WovenClasses of(List<String> mutants, Path directory) throws IOException {
        Weaver.weave(mutants, ChangedClasses.CLASS_PATH, directory);
        List<URL> urls = new ArrayList<>(List.of(url(directory)));
        for (String entry : ChangedClasses.CLASS_PATH.split(File.pathSeparator)) {
            urls.add(url(Path.of(entry)));
        }
        return new WovenClasses(new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()));
    }

    private static URL url(Path path) throws MalformedURLException {
        return path.toUri().toURL();
    }

    Class<?> find(String name) throws ClassNotFoundException {
        return loader.loadClass(name);
    }

    /** Sends the lines to a new session of the page, and returns its answers. */
    List<Map<?, ?>> play(String variant, List<String> lines) throws ReflectiveOperationException {
        return answers(variant, lines).stream()
                .<Map<?, ?>>map(answer -> (Map<?, ?>) JsonReader.parse(answer))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Like {@link #play}, but returns the answers as JSON. */
    List<String> answers(String variant, List<String> lines) throws ReflectiveOperationException {
        Class<?> type = find("io.ringleader.lab.learn.PlaySession");
        Object session = type.getConstructor(String.class).newInstance(variant);
        List<String> answers = new ArrayList<>();
        for (String line : lines) {
            answers.add((String) type.getMethod("run", String.class).invoke(session, line));
        }
        return answers;
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
