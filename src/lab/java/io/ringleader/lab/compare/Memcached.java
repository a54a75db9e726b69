package io.ringleader.lab.compare;

import io.ringleader.lab.bench.BenchOptions.Protocol;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** One memcached with two threads. */
final class Memcached extends Candidate {
    private final int memoryMiB;
    private boolean evicts = true;
    private int port = 21_221;

    Memcached(int memoryMiB) {
        super("memcached", Protocol.MEMCACHED);
        this.memoryMiB = memoryMiB;
    }

    /** A memcached that answers with an error when its memory is full. */
    static Memcached thatEvictsNothing(int memoryMiB) {
        Memcached made = new Memcached(memoryMiB);
        made.evicts = false;
        return made;
    }

    static Memcached atPort(int port) {
        Memcached made = new Memcached(1024);
        made.port = port;
        return made;
    }

    @Override
    String promise() {
        return "in memory";
    }

    @Override
    String version() {
        return firstLine(output("memcached", "--version"));
    }

    @Override
    void start(Path directory) throws IOException {
        servers.add(local(port));
        launch(directory.resolve("memcached.log"), command());
        await("it answers", () -> !ask(servers.get(0), "version", "VERSION").isEmpty());
    }

    String[] command() {
        List<String> command = new ArrayList<>(List.of(
                "memcached",
                "-u",
                System.getProperty("user.name"),
                "-l",
                "127.0.0.1",
                "-p",
                Integer.toString(port),
                "-t",
                "2",
                "-m",
                Integer.toString(memoryMiB)));
        if (!evicts) {
            command.add("-M");
        }
        return command.toArray(String[]::new);
    }
}
