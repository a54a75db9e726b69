package io.ringleader.proxy;

import io.ringleader.gateway.link.LinkMessage;
import io.ringleader.gateway.session.ClientPause;
import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.loop.Ticker;
import java.util.LinkedHashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Begins a {@link ClientPause} when a node asks for it, tells the nodes when the proxy is quiet, and limits the length of the pause. */
final class PauseRequests {
    private static final Logger log = LoggerFactory.getLogger(PauseRequests.class);
    private static final long CHECK_NANOS = 2 * Clock.NANOS_PER_MILLI;

    private final ClientPause pause;
    private final Loop loop;
    private final long maxNanos;
    private final Runnable onOverdue;
    private final Ticker checks;
    private final Set<DialledLink> unanswered = new LinkedHashSet<>();

    /** Counts the pauses, so that a timer concerns only its own pause. */
    private long count;

    /** @param onOverdue called when a pause has lasted for {@code maxNanos}. Further requests do not extend a pause */
    PauseRequests(ClientPause pause, Loop loop, long maxNanos, Runnable onOverdue) {
        this.pause = pause;
        this.loop = loop;
        this.maxNanos = maxNanos;
        this.onOverdue = onOverdue;
        checks = new Ticker(loop, CHECK_NANOS, this::answerIfQuiet);
    }

    void begin(DialledLink link) {
        if (!pause.isOn()) {
            log.info("The commands of clients wait for a repartition");
            pause.begin();
            long number = ++count;
            loop.schedule(maxNanos, () -> {
                if (number == count && pause.isOn()) {
                    onOverdue.run();
                }
            });
        }
        unanswered.add(link);
        checks.start();
    }

    /** Returns whether another check is needed. */
    private boolean answerIfQuiet() {
        if (!pause.checkQuiet()) {
            return pause.isOn();
        }
        unanswered.stream().filter(link -> !link.isClosed()).forEach(link -> link.send(new LinkMessage.Paused()));
        unanswered.clear();
        return false;
    }

    void end() {
        if (pause.isOn()) {
            log.info("The commands of clients continue");
            unanswered.clear();
            pause.end();
        }
    }
}
