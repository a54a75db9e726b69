package io.ringleader.lab.trace;

/**
 * Receives the events of a simulated run. The caller asks {@link #isOn} before it creates an event. So a run without a
 * trace creates no events.
 */
public interface TraceRecorder {
    /** A recorder that ignores all events. */
    TraceRecorder OFF = new TraceRecorder() {
        @Override
        public boolean isOn() {
            return false;
        }

        @Override
        public void record(TraceEvent event) {
            // this recorder ignores events
        }
    };

    boolean isOn();

    /** Records an event. The events must come in the order of their times. */
    void record(TraceEvent event);
}
