package io.ringleader;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs the tests of {@code make one}. A name is a class, a class with "#" and a method, or a pattern with "*". */
public final class RunByName {
    private static final Path SOURCES = Path.of("src/test/java");

    private RunByName() {}

    public static void main(String[] arguments) throws IOException {
        List<DiscoverySelector> selected = new ArrayList<>();
        for (String name : String.join(",", arguments).split("[, ]+")) {
            if (!selected.addAll(select(name))) {
                System.err.println("There is no test \"" + name + "\" in " + SOURCES
                        + ". Examples: TEST=RouterTest, TEST='ClusterTest#aSet*', TEST='store.*Test'.");
                System.exit(2);
            }
        }
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selected)
                                .build(),
                        listener);
        TestExecutionSummary summary = listener.getSummary();
        summary.printFailuresTo(new PrintWriter(System.out), 20);
        long passed = summary.getTestsSucceededCount();
        long failed = summary.getTotalFailureCount();
        long skipped = summary.getTestsSkippedCount() + summary.getTestsAbortedCount();
        System.out.println(passed + " passed, " + failed + " failed, " + skipped + " skipped");
        System.exit(passed > 0 && failed == 0 ? 0 : 1);
    }

    static List<DiscoverySelector> select(String name) throws IOException {
        String[] parts = name.split("#", 2);
        try (Stream<Path> files = Files.walk(SOURCES)) {
            return files.map(file -> SOURCES.relativize(file).toString().replace('/', '.'))
                    .filter(file -> matches(file, "*." + parts[0] + ".java"))
                    .sorted()
                    .map(file -> selectClass(file.replaceFirst("\\.java$", "")))
                    .flatMap(type -> parts.length == 1 ? Stream.of(type) : methods(type.getJavaClass(), parts[1]))
                    .toList();
        }
    }

    private static Stream<DiscoverySelector> methods(Class<?> type, String pattern) {
        return Stream.concat(
                ReflectionSupport.streamMethods(
                                type, method -> matches(method.getName(), pattern), HierarchyTraversalMode.TOP_DOWN)
                        .map(method -> selectMethod(type, method)),
                Stream.of(type.getDeclaredClasses()).flatMap(nested -> methods(nested, pattern)));
    }

    private static boolean matches(String name, String pattern) {
        return name.matches("\\Q" + pattern.replace("*", "\\E.*\\Q") + "\\E");
    }
}
