package io.ringleader.http;

import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/** Sets the properties of {@link HttpPort} before all tests, because Java reads them once, and any test may create the first server. */
public final class HttpSettings implements TestExecutionListener {
    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        HttpPort.configureServers(HttpPort.CONNECTIONS_MAX);
    }
}
