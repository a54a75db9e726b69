package io.ringleader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.cli.serve.MemcachedFlags;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigException;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.Listening;
import io.ringleader.config.Schema;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The options of a node without a configuration file. */
class ServeOptionsTest extends CommandHarness {
    private ClusterConfig printed(String options) throws ConfigException {
        assertThat(run(("serve --print-config " + options).split(" ")))
                .as("%s", err)
                .isZero();
        return ConfigFile.load(out.toString(), Path.of("/etc/main.toml"));
    }

    @Test
    void theFlagsOfMemcachedBecomeSettings() throws ConfigException {
        ClusterConfig config = printed("-p 11311 -l 10.0.0.1 -m64 -c 100 -I 2m --cache-prefix a\"\\ --cache-prefix=");
        assertThat(config.nodes().get(0).client()).hasToString("10.0.0.1:11311");
        assertThat(config.limits().memoryBytes()).isEqualTo(64 << 20);
        assertThat(config.limits().maxConnections()).isEqualTo(100);
        assertThat(config.limits().itemMaxBytes()).isEqualTo(2 << 20);
        assertThat(config.get(Schema.CACHE_PREFIXES)).containsExactly("a\"\\", "");
    }

    @Test
    void withoutOptionsOnlyThisMachineIsServedAndNothingIsEvicted() throws ConfigException {
        ClusterConfig config = printed("-vv -t 4 -U 0");
        assertThat(config.nodes().get(0).client()).hasToString("127.0.0.1:11211");
        assertThat(config.nodes().get(0).data()).isEqualTo(Path.of("data").toAbsolutePath());
        assertThat(config.get(Schema.CACHE_PREFIXES)).isEmpty();
        assertThat(config.timeouts().trashMillis()).isEqualTo(86_400_000);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            memcached;-m;256M                                 | 256
            -m 8192;--extended=modern,track_sizes;-I 5m;-u 11 | 8192
            serve;-m;64;-I;5m;-d;-P;pid                       | 64
            --partition-keys;-m;32                            | 32
            -vv;-m;1;-m;16                                    | 16
            --memory-limit=2g;-o;no_lru_crawler               | 2048
            """)
    void theCommandLinesOfMemcachedAreAccepted(String words, long memoryMiB) throws ConfigException {
        assertThat(run(MemcachedFlags.asServe((words + ";--print-config").split(";"))))
                .as("%s", err)
                .isZero();

        assertThat(ConfigFile.parse(out.toString(), Path.of("a.toml")).limits().memoryBytes())
                .isEqualTo(memoryMiB << 20);
    }

    @ParameterizedTest
    @CsvSource({"-h", "-V", "--config", "status"})
    void otherFirstWordsDoNotMeanServe(String word) {
        assertThat(MemcachedFlags.asServe(new String[] {word})).containsExactly(word);
    }

    @Test
    void aNodeListensAtEachAddress() throws ConfigException {
        assertThat(printed("-l 127.0.0.1,::1 -l 10.0.0.1:12211")
                        .nodes()
                        .get(0)
                        .listening()
                        .clientsText())
                .isEqualTo("127.0.0.1:11211,[::1]:11211,10.0.0.1:12211");
    }

    @Test
    void aSocketClosesThePort() throws ConfigException {
        Listening listening =
                printed("-p 11211 -s /run/a.sock -a 0770").nodes().get(0).listening();

        assertThat(listening.clients()).isEmpty();
        assertThat(listening.socket()).contains(new Listening.LocalSocket(Path.of("/run/a.sock"), 0770));
    }

    @Test
    void flagsThatProtectTakeEffect(@TempDir Path directory) throws ConfigException, IOException {
        Path users = Files.writeString(directory.resolve("users"), "ann:apple\n");

        ClusterConfig config = printed("-F -o idle_timeout=60 -Y " + users);

        assertThat(config.get(Schema.REFUSE_FLUSH_ALL)).isTrue();
        assertThat(config.get(Schema.CLIENT_IDLE)).isEqualTo(60_000);
        assertThat(config.passwords()).containsEntry("ann", "apple");
    }

    @Test
    void flagsProtectSessionsInsideACache() throws ConfigException {
        ClusterConfig config = printed("--cache-prefix a --cache-keep as --flush-only-caches");

        assertThat(config.get(Schema.CACHE_PREFIXES)).containsExactly("a");
        assertThat(config.get(Schema.CACHE_KEEP)).containsExactly("as");
        assertThat(config.get(Schema.FLUSH_ONLY_CACHES)).isTrue();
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
            -m 1                            | -m is 1 but must be at least twice the largest value
            -m lots                         | -m is lots but must be a number of MiB
            -I 1g                           | -I is 1g but must be a size from 1k to 256m
            -c 0                            | -c: 0 is out of range
            -p 70000                        | -p is 70000 but must be 1 to 65535
            -s a -a 9                       | -a: "9" is no file mode
            --data ~/x                      | only a shell replaces ~
            -o modern,ssl_key=a             | -o ssl_key=a: Ringleader has no encryption
            -Y /no/such/file                | -Y:
            -o drop_privileges              | Use SystemCallFilter
            --flush-only-caches             | flush_all would remove nothing
            -S                              | Write -Y FILE
            --udp-port=11211                | does not speak UDP
            --config a.toml --node 1 -m 64  | -m is only for a node without --config
            """)
    void aWrongOptionGetsOneSentence(String options, String sentence) {
        assertThat(run(("serve " + options + " --print-config").split(" "))).isEqualTo(2);
        assertThat(err.toString()).contains(sentence).hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource({"--partition-keys, true", "-m64, false"})
    void thePrintedFileHasPartitionKeysOnlyOnRequest(String option, boolean hasThem) throws ConfigException {
        assertThat(printed(option).ringRecord().hasPartitionKeys()).isEqualTo(hasThem);
    }
}
