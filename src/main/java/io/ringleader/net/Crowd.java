package io.ringleader.net;

/** Notices that many connections of a selector loop are busy at the same time. Only this loop uses the class. */
final class Crowd {
    /** More than a single client and the other nodes of a small cluster. */
    private static final int CONNECTIONS_MIN = 12;
    /** The connections are counted for this many turns of the loop, which is one period. */
    private static final int PERIOD_TURNS = 64;

    private long turns;
    private int inThisPeriod;
    private int inLastPeriod;

    void onTurn() {
        if (++turns % PERIOD_TURNS == 0) {
            inLastPeriod = inThisPeriod;
            inThisPeriod = 0;
        }
    }

    /**
     * Counts a connection that has input, once in each period.
     *
     * @param counted what this method has last returned for the connection; at first -1
     */
    long count(long counted) {
        long period = turns / PERIOD_TURNS;
        inThisPeriod += counted == period ? 0 : 1;
        return period;
    }

    boolean isThere() {
        return inLastPeriod >= CONNECTIONS_MIN;
    }
}
