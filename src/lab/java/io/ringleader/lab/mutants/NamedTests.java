package io.ringleader.lab.mutants;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectPackage;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.PackageNameFilter;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Finds and runs single tests. The name of a test is its class below {@code io.ringleader}, "#", and its method. */
public final class NamedTests {
    private static final String PACKAGE = "io.ringleader.";
    /** Loads no listeners, because the classes of an exercise lack the listeners of this project. */
    private static final Launcher LAUNCHER = LauncherFactory.create(LauncherConfig.builder()
            .enableTestExecutionListenerAutoRegistration(false)
            .build());

    private NamedTests() {}

    /**
     * Returns the unit tests that are not long, such as {@code raft.RaftTest#aLeader...}. Leaves out the tests of this
     * package, which compile mutants themselves.
     */
    static SortedSet<String> fast() {
        TestPlan plan = LAUNCHER.discover(LauncherDiscoveryRequestBuilder.request()
                .selectors(selectPackage("io.ringleader"))
                .filters(
                        ClassNameFilter.includeClassNamePatterns(".*Test(\\$.*)?"),
                        PackageNameFilter.excludePackageNames(NamedTests.class.getPackageName()),
                        TagFilter.excludeTags("long"))
                .build());
        return plan.getRoots().stream()
                .flatMap(root -> plan.getDescendants(root).stream())
                .flatMap(test -> test.getSource().stream())
                .filter(MethodSource.class::isInstance)
                .map(MethodSource.class::cast)
                .map(test -> test.getClassName().substring(PACKAGE.length()) + "#" + test.getMethodName())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the method of the test with this name, if there is such a test. */
    static Optional<Method> find(ClassLoader classes, String test) {
        String[] names = test.split("#");
        try {
            return Arrays.stream(classes.loadClass(PACKAGE + names[0]).getDeclaredMethods())
                    .filter(method -> method.getName().equals(names[1]))
                    .filter(method -> AnnotationSupport.isAnnotated(method, Testable.class))
                    .findFirst();
        } catch (ClassNotFoundException _) {
            return Optional.empty();
        }
    }

    /** Runs the test with this name, like {@link #run(Method)}. */
    public static void run(ClassLoader classes, String test) {
        run(find(classes, test).orElseThrow(() -> new IllegalStateException("There is no test " + test + ".")));
    }

    /**
     * Runs one test. If it has parameters, runs it with each row of its parameters.
     *
     * @throws AssertionError if the test fails
     */
    static void run(Method test) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LAUNCHER.execute(
                LauncherDiscoveryRequestBuilder.request()
                        .selectors(selectMethod(test.getDeclaringClass(), test))
                        .build(),
                listener);
        TestExecutionSummary summary = listener.getSummary();
        summary.getFailures().stream().findFirst().ifPresent(failure -> {
            throw new AssertionError(failure.getException().getMessage(), failure.getException());
        });
        if (summary.getTestsSucceededCount() == 0) {
            throw new IllegalStateException("The test " + test + " did not run.");
        }
    }
}
