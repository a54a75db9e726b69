package io.ringleader.lab.compare;

import io.ringleader.lab.bench.BenchException;
import io.ringleader.lab.common.ManualPage;
import io.ringleader.lab.compare.Figures.Row;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Measures our Raft library beside SOFAJRaft. The program in {@code src/lab/libraries} runs the replicas and their load. */
final class Libraries {
    private static final int IN_FLIGHT = 64;
    private static final Row RATE = new Row("commands/s, " + IN_FLIGHT + " in flight", "per second", true);

    private static final class Library extends Candidate {
        private static final int FIRST_PORT = 27_100;
        private static final int PORTS_PER_PLACE = 10;

        private final String version;
        private final String classPath;

        Library(String name, String version, String classPath) {
            super(name, null);
            this.version = version;
            this.classPath = classPath;
        }

        @Override
        String promise() {
            return "on 2 of 3 disks";
        }

        @Override
        String version() {
            return version;
        }

        @Override
        void start(Path directory) throws IOException {
            int port = FIRST_PORT + place * PORTS_PER_PLACE;
            servers.add(local(port));
            List<String> command = new ArrayList<>(List.of(("java " + Conditions.JAVA_OPTIONS).split(" ", -1)));
            // SOFAJRaft writes logs into the home directory, and unpacks RocksDB as a temporary file.
            command.addAll(List.of("-Duser.home=" + directory, "-Djava.io.tmpdir=" + directory));
            command.addAll(
                    List.of("-cp", classPath, "ThreeReplicas", name, directory.toString(), Integer.toString(port)));
            launchJava(directory.resolve("replicas.log"), command);
            await("it has a leader", () -> perSecond(0.1) > 0);
        }

        /** Asks for at most a second at a time, because {@link #ask} has a timeout. */
        double perSecond(double seconds) throws IOException {
            int parts = (int) Math.ceil(seconds);
            double sum = 0;
            for (int i = 0; i < parts; i++) {
                sum += Double.parseDouble(ask(servers.get(0), IN_FLIGHT + " " + seconds / parts, "")
                        .get(0));
            }
            return sum / parts;
        }
    }

    private Libraries() {}

    /**
     * Returns the table of the manual, and the lines below it.
     *
     * @param classPath has the program and both libraries
     */
    static String measure(String classPath, int rounds, double seconds, Turns turns, String command)
            throws IOException, InterruptedException {
        List<Library> libraries = List.of(
                new Library("Ringleader", ManualPage.release(), classPath),
                new Library("SOFAJRaft", classPath.replaceAll(".*jraft-core-([^:]*)\\.jar.*", "$1"), classPath));
        Figures figures = new Figures();
        try {
            for (Library library : libraries) {
                turns.start(library);
                turns.warmUp(library, List.of(1.0), library::perSecond);
            }
            for (int round = 1; round <= rounds; round++) {
                for (Library library : Turns.order(libraries, round)) {
                    figures.add(RATE, library.name, round, turns.measure(library, () -> {
                        library.perSecond(Turns.LEAD_IN_SECONDS);
                        return library.perSecond(seconds);
                    }));
                }
            }
        } catch (BenchException e) {
            throw new IOException("The libraries could not be measured: " + e.getMessage(), e);
        } finally {
            turns.stop(libraries);
        }
        String table = Table.ofFirstBesideOthers(List.of(RATE), Row::title, figures, libraries);
        turns.report("library.md", table);
        return table + Summary.origin(libraries, command) + turns.remarks();
    }
}
