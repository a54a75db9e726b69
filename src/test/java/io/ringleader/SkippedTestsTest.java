package io.ringleader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.EngineFilter.includeEngines;

import java.nio.file.Path;
import java.util.Optional;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class SkippedTestsTest {
    private static final String MISSING = "ringleader.program.missing";

    /** Skips this class when its own test runs it a second time. */
    @RegisterExtension
    static final BeforeAllCallback SKIP =
            context -> assumeTrue(context.getConfigurationParameter(MISSING).isEmpty(), "There is\nno program.");

    @Test
    void aClassThatIsSkippedBeforeItsFirstTestGetsOneLine(@TempDir Path directory) {
        Path file = directory.resolve("skipped");

        LauncherFactory.create(LauncherConfig.builder()
                        .enableTestExecutionListenerAutoRegistration(false)
                        .build())
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(SkippedTestsTest.class))
                                .filters(includeEngines("junit-jupiter"))
                                .configurationParameter(MISSING, "true")
                                .build(),
                        new SkippedTests(Optional.of(file)));

        assertThat(file).hasContent("SkippedTestsTest: There is no program.");
    }

    @Test
    void junitFindsTheListener() {
        assertThat(ServiceLoader.load(TestExecutionListener.class)).hasAtLeastOneElementOfType(SkippedTests.class);
    }
}
