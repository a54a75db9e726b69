package io.ringleader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The options of a node without a configuration file. */
class ServeOptionsTest extends CommandHarness {
    private ClusterConfig printed(String options) throws ConfigException {
        assertThat(run(("serve --print-config " + options).split(" ")))
                .as("%s", err)
                .isZero();
        return ConfigFile.parse(out.toString(), Path.of("/etc/main.toml"));
    }

    @Test
    void theFlagsOfMemcachedBecomeSettings() throws ConfigException {
        ClusterConfig config = printed("-p 11311 -l 10.0.0.1 -m64 -c 100 -I 2m --cache-prefix a\"\\ --cache-prefix=");
        assertThat(config.nodes().get(0).client()).hasToString("10.0.0.1:11311");
        assertThat(config.limits().memoryBytes()).isEqualTo(64 << 20);
        assertThat(config.limits().maxConnections()).isEqualTo(100);
        assertThat(config.limits().itemMaxBytes()).isEqualTo(2 << 20);
        assertThat(config.cache().prefixes()).containsExactly("a\"\\", "");
    }

    @Test
    void withoutOptionsOnlyThisMachineIsServedAndNothingIsEvicted() throws ConfigException {
        ClusterConfig config = printed("-vv -t 4 -U 0");
        assertThat(config.nodes().get(0).client()).hasToString("127.0.0.1:11211");
        assertThat(config.nodes().get(0).data()).isEqualTo(Path.of("data").toAbsolutePath());
        assertThat(config.cache().prefixes()).isEmpty();
        assertThat(config.timeouts().trashMillis()).isEqualTo(86_400_000);
    }

    @Test
    void aFlagTurnsTheTrashOff() throws ConfigException {
        assertThat(printed("--no-trash").timeouts().trashMillis()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "-l ::1, [::1]:11211",
        "-l [::1]:7, [::1]:7",
        "-p 8 -l localhost:7, localhost:7",
        "-p 12211, 127.0.0.1:12211"
    })
    void theAddressHasTheFormsOfMemcached(String options, String address) throws ConfigException {
        assertThat(printed(options).nodes().get(0).client()).hasToString(address);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            -m 16                           | -m is 16 but must be at least 17
            -I 1g                           | -I is 1g but must be a size from 1k to 256m
            -c 0                            | -c: 0 is out of range
            -p 70000                        | -p is 70000 but must be 1 to 65535
            -l a,b                          | a node listens at one address
            --data ~/x                      | only a shell replaces ~
            -d                              | A node stays in the foreground
            -S                              | Set auth_file
            --udp-port=11211                | does not speak UDP
            --config a.toml --node 1 -m 64  | -m is only for a node without --config
            """)
    void aWrongOptionGetsOneSentence(String options, String sentence) {
        assertThat(run(("serve " + options + " --print-config").split(" "))).isEqualTo(2);
        assertThat(err.toString()).contains(sentence).hasLineCount(1);
    }
}
