package io.ringleader.lab.trace;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Keeps the newest events of a simulated run, up to a number of bytes. Of the older events, this class keeps only the
 * state to which they led. {@link #events} begins with this state. Not thread-safe.
 */
public final class TraceRing implements TraceRecorder {
    private static final int EVENT_OVERHEAD_BYTES = 80;

    private final Deque<TraceEvent> events = new ArrayDeque<>();
    private final TraceFold older = new TraceFold();
    private final long maxBytes;
    private long bytes;
    private long forgotten;

    /** @param maxBytes about how much memory the events may use. The newest event is kept even if it needs more */
    public TraceRing(long maxBytes) {
        if (maxBytes <= 0) {
            throw new IllegalArgumentException("A trace must be allowed some bytes, not " + maxBytes + ".");
        }
        this.maxBytes = maxBytes;
    }

    @Override
    public boolean isOn() {
        return true;
    }

    @Override
    public void record(TraceEvent event) {
        events.addLast(event);
        bytes += sizeBytes(event);
        while (bytes > maxBytes && events.size() > 1) {
            TraceEvent oldest = events.removeFirst();
            bytes -= sizeBytes(oldest);
            older.add(oldest);
            forgotten++;
        }
    }

    /**
     * Returns the kept events in order. If older events were dropped, the list begins with substitutes, which lead to
     * the same state. So the list is always a complete trace.
     */
    public List<TraceEvent> events() {
        List<TraceEvent> all = new ArrayList<>();
        if (forgotten > 0) {
            all.addAll(older.events(events.getFirst().atNanos(), forgotten));
        }
        all.addAll(events);
        return all;
    }

    private static long sizeBytes(TraceEvent event) {
        long chars = 0;
        if (event instanceof TraceEvent.Sent sent) {
            chars = sent.summary().length();
        } else if (event instanceof TraceEvent.Dropped dropped) {
            chars = dropped.reason().length();
        } else if (event instanceof TraceEvent.Invoked invoked) {
            chars = invoked.key().length() + invoked.text().length();
        } else if (event instanceof TraceEvent.Completed completed) {
            chars = completed.result().length();
        } else if (event instanceof TraceEvent.Note note) {
            chars = note.text().length();
        } else if (event instanceof TraceEvent.Explanation explanation) {
            chars = explanation.text().length();
        } else if (event instanceof TraceEvent.Synced synced) {
            chars = synced.what().length();
        } else if (event instanceof TraceEvent.RoleChanged role) {
            chars = role.reason().length();
        } else if (event instanceof TraceEvent.DiskFault fault) {
            chars = fault.fault().length();
        } else if (event instanceof TraceEvent.Life life) {
            chars = life.detail().length();
        } else if (event instanceof TraceEvent.Failed failed) {
            chars = failed.message().length();
        }
        return EVENT_OVERHEAD_BYTES + 2 * chars;
    }
}
