package io.ringleader.lab.trace;

/**
 * Receives the events of a simulated run. For frequent events, the caller first asks {@link #isOn}, so that a run
 * without a trace does not create them.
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
