package io.ringleader.lab.movejudge;

/** The stages of the project. A stage counts only if the earlier stages pass. */
public enum MoveStage {
    APPLIER("one log, one state", 15, 50),
    MOVES("partitions move", 25, 200),
    OWN_RAFT("on your own Raft", 10, 30);

    private final String title;
    private final int points;
    private final int seeds;

    MoveStage(String title, int points, int seeds) {
        this.title = title;
        this.points = points;
        this.seeds = seeds;
    }

    public int points() {
        return points;
    }

    public int seeds() {
        return seeds;
    }

    int number() {
        return ordinal() + 1;
    }

    String title() {
        return "Stage " + number() + " (" + title + ")";
    }
}
