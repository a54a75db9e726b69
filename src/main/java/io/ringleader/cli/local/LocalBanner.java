package io.ringleader.cli.local;

import io.ringleader.config.HostPort;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The text that {@code ringleader local} prints when the cluster is ready.
 *
 * @param data the directory of the cluster
 */
record LocalBanner(List<Row> nodes, Optional<Row> proxy, Path data) {
    private static final String HEADING = "\nThe cluster is ready. Ctrl-C stops it; the data stays.\n\n";

    /**
     * A node or the proxy.
     *
     * @param address where it accepts clients, as in the configuration
     * @param host at which this machine reaches it
     * @param pid empty if it does not run
     * @param http the address of its page; empty if it has none, or does not run
     */
    record Row(int id, String address, String host, int port, Optional<Long> pid, Optional<String> http) {
        static Row ofNode(SupervisedNode node) {
            HostPort client = node.config.client();
            boolean runs = node.isRunning();
            return new Row(
                    node.config.id(),
                    client.toString(),
                    client.isWildcard() ? "127.0.0.1" : client.host(),
                    client.port(),
                    runs ? Optional.of(node.process.pid()) : Optional.empty(),
                    runs ? node.config.httpToReach().map(Object::toString) : Optional.empty());
        }

        static Row ofProxy(String host, int port, Optional<Long> pid) {
            return new Row(MergedLog.PROXY, host + ":" + port, host, port, pid, Optional.empty());
        }

        private String text() {
            String name = id == MergedLog.PROXY ? "proxy" : "node " + id;
            String state = pid.map(number -> "pid " + number).orElse("not running");
            return String.format(Locale.ROOT, "  %-8s %-22s %s", name, address, state);
        }

        private Optional<String> page() {
            return http.map(at -> "http://" + at + "/");
        }

        /** This example needs only bash, because many machines have neither telnet nor nc. */
        private String bashLine() {
            return "  bash -c 'exec 3<>/dev/tcp/" + host + "/" + port
                    + "; printf \"set hello 0 0 5\\r\\nworld\\r\\nget hello\\r\\nquit\\r\\n\" >&3; cat <&3'\n";
        }
    }

    /** Returns the banner without {@code --quiet}. Scripts may read it, so it must not change. */
    String usual() {
        StringBuilder text = new StringBuilder(HEADING);
        rows().forEach(row -> text.append(row.text()).append('\n'));
        nodes.stream()
                .flatMap(node -> node.page().stream())
                .findFirst()
                .ifPresent(page -> text.append("\n  see it at " + page + "\n"));
        text.append(dataLine());
        firstRunning(nodes.stream())
                .ifPresent(node -> text.append("\nStore a value and read it back:\n\n" + node.bashLine()));
        return text.toString();
    }

    /** Returns the banner with {@code --quiet}. */
    String quiet(Path logs) {
        StringBuilder text = new StringBuilder(HEADING);
        rows().forEach(row -> text.append(row.text())
                .append(row.page().map(page -> "   " + page).orElse(""))
                .append('\n'));
        String files = rows().map(row -> MergedLog.fileOf(row.id)).collect(Collectors.joining(" "));
        text.append(dataLine()).append("  logs in " + logs + ": " + files + " " + MergedLog.OWN_FILE + "\n");
        firstRunning(Stream.concat(proxy.stream(), nodes.stream()))
                .ifPresent(row -> text.append("\nConnect:\n\n  telnet " + row.host + " " + row.port + "\n")
                        .append("\nWithout telnet, store a value and read it back:\n\n" + row.bashLine()));
        return text.toString();
    }

    private Stream<Row> rows() {
        return Stream.concat(nodes.stream(), proxy.stream());
    }

    private String dataLine() {
        return "\n  data in " + data.toAbsolutePath().normalize() + "\n";
    }

    private static Optional<Row> firstRunning(Stream<Row> rows) {
        return rows.filter(row -> row.pid.isPresent()).findFirst();
    }
}
