package io.ringleader.net;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.LoggerFactory;

/** Collects what a class logs at WARN and above, and does not print it. */
public final class CapturedLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();
    private final Logger logger;
    private final Level levelBefore;

    public CapturedLog(Class<?> source) {
        this(source.getName(), Level.WARN);
    }

    /** Collects the messages of a whole package from this level on. */
    public CapturedLog(String source, Level level) {
        logger = (Logger) LoggerFactory.getLogger(source);
        // other tests may have silenced the loggers above it
        levelBefore = logger.getLevel();
        logger.setLevel(level);
        logger.setAdditive(false);
        logger.addAppender(this);
        start();
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (event.getLevel().isGreaterOrEqual(logger.getLevel())) {
            lines.add(event.getFormattedMessage());
        }
    }

    public List<String> warnings() {
        return List.copyOf(lines);
    }

    public void clear() {
        lines.clear();
    }

    @Override
    public void close() {
        logger.detachAppender(this);
        logger.setAdditive(true);
        logger.setLevel(levelBefore);
    }
}
