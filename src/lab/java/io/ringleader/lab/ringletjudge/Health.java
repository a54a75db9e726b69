package io.ringleader.lab.ringletjudge;

/** What a node of stage 3 does with each request that the router sends now. */
enum Health {
    WELL("is well", 10, 20, true),
    DEAD("is dead: each request fails at once", Health.NEVER, 1, false),
    HANGING("hangs: it never answers", Health.NEVER, Health.NEVER, false),
    LOSING("applies each request, but loses its answer", 10, 20, false),
    SLOW("is slow: each answer takes 4 s", 1_000, 4_000, true),
    LATE("fails each request at once, but applies it 12 s later", 12_000, 1, false),
    FORGETTING("loses its answer to each new write, and the partition then evicts all sessions", 10, 20, false);

    static final long NEVER = -1;

    final String text;

    /** When the request takes effect, after it was sent. */
    final long effectMillis;

    /** When the future of the request completes or fails. */
    final long endMillis;

    /** Whether each request gets an answer. */
    final boolean answers;

    Health(String text, long effectMillis, long endMillis, boolean answers) {
        this.text = text;
        this.effectMillis = effectMillis;
        this.endMillis = endMillis;
        this.answers = answers;
    }
}
