package io.ringleader.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.cli.local.LocalBanner.Row;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LocalBannerTest {
    private static final Path LOGS = Path.of("/data/logs");
    private static final Optional<Row> PROXY = Optional.of(Row.ofProxy("127.0.0.1", 14211, Optional.of(103L)));

    @Test
    void theUsualBannerIsThatOfRelease1() {
        assertThat(banner(PROXY).usual()).isEqualTo("""

                The cluster is ready. Ctrl-C stops it; the data stays.

                  node 1   127.0.0.1:11211        pid 101
                  node 2   127.0.0.1:11212        pid 102
                  proxy    127.0.0.1:14211        pid 103

                  see it at http://127.0.0.1:13211/

                  data in /data

                Store a value and read it back:

                  bash -c 'exec 3<>/dev/tcp/127.0.0.1/11211; \
                printf "set hello 0 0 5\\r\\nworld\\r\\nget hello\\r\\nquit\\r\\n" >&3; cat <&3'
                """);
    }

    @Test
    void theQuietBannerNamesEachPageTheLogsAndTheProxy() {
        assertThat(banner(PROXY).quiet(LOGS))
                .contains(
                        "  node 1   127.0.0.1:11211        pid 101   http://127.0.0.1:13211/\n",
                        "  node 2   127.0.0.1:11212        pid 102   http://127.0.0.1:13212/\n",
                        "  logs in /data/logs: node1.log node2.log proxy.log local.log\n",
                        "  telnet 127.0.0.1 14211\n",
                        "  bash -c 'exec 3<>/dev/tcp/127.0.0.1/14211; ");
    }

    @Test
    void withoutARunningProxyTelnetGoesToANode() {
        Row failed = Row.ofProxy("127.0.0.1", 14211, Optional.empty());
        assertThat(banner(Optional.of(failed)).quiet(LOGS)).contains("telnet 127.0.0.1 11211\n");
        assertThat(banner(Optional.empty()).quiet(LOGS)).contains("telnet 127.0.0.1 11211\n");
    }

    private static LocalBanner banner(Optional<Row> proxy) {
        return new LocalBanner(List.of(node(1), node(2)), proxy, Path.of("/data"));
    }

    private static Row node(int id) {
        int port = 11210 + id;
        Optional<String> http = Optional.of("127.0.0.1:" + (port + 2000));
        return new Row(id, "127.0.0.1:" + port, "127.0.0.1", port, Optional.of(100L + id), http);
    }
}
