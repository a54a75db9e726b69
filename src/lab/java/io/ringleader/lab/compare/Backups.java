package io.ringleader.lab.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Takes one backup of a cluster after the other, on a thread of its own, while a load runs. */
final class Backups {
    private static final long LIMIT_SECONDS = 120;

    private final Ringleader cluster;
    private final Path file;
    private final Path log;
    private final Thread thread = new Thread(this::run, "backups");
    private final List<String> failures = new ArrayList<>();
    private int taken;
    private volatile boolean isWanted = true;

    private Backups(Ringleader cluster, Path work) {
        this.cluster = cluster;
        file = work.resolve("cache.backup");
        log = work.resolve("backup.log");
    }

    static Backups begin(Ringleader cluster, Path work) {
        Backups backups = new Backups(cluster, work);
        backups.thread.start();
        return backups;
    }

    /** Waits for the backup that is under way. Returns a message for each backup that has failed. */
    List<String> finish() throws InterruptedException {
        isWanted = false;
        thread.join();
        Rounds.say("backups: " + taken + " taken, " + failures.size() + " failed");
        return failures;
    }

    private void run() {
        try {
            do {
                take();
            } while (isWanted);
        } catch (IOException | InterruptedException e) {
            failures.add(e.toString());
        }
    }

    private void take() throws IOException, InterruptedException {
        Files.deleteIfExists(file);
        Process process = new ProcessBuilder(cluster.backupCommand(file))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
            failures.add("It did not end within " + LIMIT_SECONDS + " s.");
        } else if (process.exitValue() != 0) {
            failures.add(Files.readString(log).lines().reduce("It said nothing.", (earlier, last) -> last));
        } else {
            taken++;
        }
        Files.deleteIfExists(file);
    }
}
