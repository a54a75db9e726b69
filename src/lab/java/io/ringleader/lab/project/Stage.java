package io.ringleader.lab.project;

/** The stages of the project. A stage counts only if the earlier stages pass. */
public enum Stage {
    ELECTIONS("elections", 15),
    REPLICATION("replication", 25),
    CRASHES("crashes and late messages", 20),
    SNAPSHOTS("snapshots", 15);

    private final String title;
    private final int points;

    Stage(String title, int points) {
        this.title = title;
        this.points = points;
    }

    public int number() {
        return ordinal() + 1;
    }

    public int points() {
        return points;
    }

    String title() {
        return "Stage " + number() + " (" + title + ")";
    }

    boolean hasCommands() {
        return this != ELECTIONS;
    }

    boolean reordersMessages() {
        return this != REPLICATION;
    }

    boolean hasCrashes() {
        return compareTo(CRASHES) >= 0;
    }

    boolean hasSnapshots() {
        return this == SNAPSHOTS;
    }
}
