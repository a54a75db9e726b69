package io.ringleader.net.tcp;

import java.util.List;
import org.jctools.queues.atomic.SpscUnboundedAtomicArrayQueue;

/**
 * Carries events from one selector loop to another, in order. All events of a burst arrive in one task, so they wake
 * the receiving loop only once. A connection has only a few events under way, so the queue needs no limit of its own.
 */
final class Mail {

    private static final int CHUNK_EVENTS = 256;

    private final SelectorLoop from;
    private final SelectorLoop to;
    private final SpscUnboundedAtomicArrayQueue<Runnable> events = new SpscUnboundedAtomicArrayQueue<>(CHUNK_EVENTS);
    private final Runnable deliver = this::deliver;
    /** Only the sending loop uses this field. */
    private boolean isPostDue;

    Mail(SelectorLoop from, SelectorLoop to) {
        this.from = from;
        this.to = to;
    }

    /** Called on the sending loop. */
    void add(Runnable event) {
        events.offer(event);
        if (!isPostDue) {
            isPostDue = true;
            from.postAtEndOfBurst(this);
        }
    }

    /**
     * Posts all this mail. Called on the sending loop, at the end of a burst. The sender wakes only the first receiver,
     * which wakes the other receivers. Waking a loop costs a system call, and the sender is the busiest loop.
     */
    static void post(List<Mail> due) {
        for (int i = 0; i < due.size(); i++) {
            due.get(i).isPostDue = false;
        }
        if (due.size() == 1) {
            due.get(0).post();
        } else if (!due.isEmpty()) {
            List<Mail> all = List.copyOf(due);
            all.get(0).to.execute(() -> all.forEach(Mail::post));
        }
    }

    private void post() {
        to.execute(deliver);
    }

    /** Called on the receiving loop. Runs the events that have arrived so far. */
    void deliver() {
        for (int left = events.size(); left > 0; left--) {
            Runnable event = events.poll();
            if (event != null) {
                event.run();
            }
        }
    }
}
