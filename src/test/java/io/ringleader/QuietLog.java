package io.ringleader;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Lets the nodes in the process of a test log only errors. */
public final class QuietLog implements BeforeAllCallback, AfterAllCallback {
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private Level before;

    @Override
    public void beforeAll(ExtensionContext context) {
        before = root.getLevel();
        root.setLevel(Level.ERROR);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        root.setLevel(before);
    }
}
