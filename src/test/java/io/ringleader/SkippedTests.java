package io.ringleader;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Appends a line for each skipped test or class, with the reason, to the file that the variable {@code SKIPPED_TESTS}
 * names. {@code make test} prints the file, and {@code .ci/run} checks it. JUnit finds this class by a file in
 * {@code META-INF/services}.
 */
public final class SkippedTests implements TestExecutionListener {
    private final Optional<Path> file;

    public SkippedTests() {
        this(Optional.ofNullable(System.getenv("SKIPPED_TESTS")).map(Path::of));
    }

    SkippedTests(Optional<Path> file) {
        this.file = file;
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
            executionSkipped(
                    test, result.getThrowable().map(Throwable::getMessage).orElse(""));
        }
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        if (file.isEmpty()) {
            return;
        }
        String line = name(test).replaceFirst("^(\\w+\\.)+", "") + ": " + reason.replace("Assumption failed: ", "");
        try {
            Files.writeString(file.get(), line.replaceAll("\\s+", " ") + "\n", CREATE, APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String name(TestIdentifier test) {
        TestSource source = test.getSource().orElse(null);
        if (source instanceof MethodSource method) {
            return method.getClassName() + "#" + method.getMethodName();
        }
        return source instanceof ClassSource type ? type.getClassName() : test.getDisplayName();
    }
}
