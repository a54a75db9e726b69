package io.ringleader.it;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringleader.lab.common.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Types the README's session into a shell and into telnet. Only the ports and the directory differ. */
@Timeout(240)
@Tag("long")
class ReadmeIT {
    private static final Path ROOT = Path.of("").toAbsolutePath();
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** Indented lines are typed, and fenced lines are printed. */
    private static final Pattern BLOCK = Pattern.compile("(?m)^```\n[^`]*```\n|(^ {4}.*\n)+");

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private final int port = Ports.freeRow(4, 1_000);
    private Path directory;

    private record Telnet(Process process, Path screen) {
        void type(String lines) throws IOException {
            process.getOutputStream().write(lines.getBytes(US_ASCII));
            process.getOutputStream().flush();
        }

        String shown() throws IOException {
            return Files.readString(screen).replace("\r", "");
        }

        void await(String end) {
            Await.untilPasses(
                    "telnet prints the answer", LIMIT, () -> assertThat(shown()).endsWith(end));
        }
    }

    private List<String> blocks(String heading) throws IOException {
        String readme = Files.readString(ROOT.resolve("README.md"));
        assertThat(readme).contains("\n" + heading + "\n");
        String section = readme.split("\n" + heading + "\n")[1].split("\n#")[0];
        return BLOCK.matcher(section)
                .results()
                .map(MatchResult::group)
                .map(block -> block.replaceAll("(?m)^```\n|^ {4}(?=\\S)| +# .*", ""))
                .map(block -> Pattern.compile("(?<=127\\.0\\.0\\.1[ :])\\d+")
                        .matcher(block)
                        .replaceAll(found -> "" + (Integer.parseInt(found.group()) - 11_211 + port)))
                .toList();
    }

    private List<String> inShell(String line) {
        return List.of("bash", "-c", "cd '" + directory + "' && " + line);
    }

    /** The first line starts telnet, and telnet gets the other lines. */
    private Telnet open(String lines, String name) throws IOException {
        String[] parts = lines.split("\n", 2);
        Path screen = directory.resolve(name + ".log");
        Telnet telnet = new Telnet(processes.start(inShell("exec " + parts[0]), screen), screen);
        telnet.type(parts[1]);
        return telnet;
    }

    /** Runs the README's first line without a new build, and returns the banner. */
    private String makeRun() throws IOException {
        String line = blocks("## Run it").get(0).lines().findFirst().orElseThrow();
        String arguments = "ARGS=\"--data '" + directory + "/data' --base-port " + port + " ";
        assertThat(line).contains("ARGS=\"");
        Path log = directory.resolve("make.log");
        processes.start(
                inShell("exec " + line.replace("ARGS=\"", arguments) + " -s -C '" + ROOT
                        + "' -o target/ringleader.jar"),
                log);
        Await.until("the banner is printed", LIMIT, () -> Files.readString(log).contains("cat <&3'"));
        return Files.readString(log);
    }

    /** A busy machine may cause more elections. */
    private static String withoutTerms(String text) {
        return text.replaceAll("term[ =]\\d+", "term");
    }

    @Test
    void eachCommandPrintsWhatTheReadmeShows() throws IOException {
        directory = processes.directory();
        assumeTrue(processes.run(inShell("command -v telnet")).exitCode() == 0, "telnet is not installed");
        Files.createSymbolicLink(directory.resolve("bin"), ROOT.resolve("bin"));
        String banner = makeRun();
        String forBash = banner.replaceFirst("(?s).*\n +(bash -c [^\n]*).*", "$1");
        assertThat(processes.run(inShell(forBash)).with(0)).contains("STORED", "world");

        List<String> store = blocks("### Store a key");
        Telnet proxy = open(store.get(0), "proxy");
        proxy.await(store.get(1));

        List<String> kill = blocks("### Kill its leader");
        Await.untilPasses(
                "where names the leader",
                LIMIT,
                () -> assertThat(
                                withoutTerms(processes.run(inShell(kill.get(0))).output()))
                        .isEqualToIgnoringWhitespace(withoutTerms(kill.get(1))));
        Telnet watcher = open(kill.get(2), "watcher");
        Await.until("node 1 is watched", LIMIT, () -> watcher.shown().contains("OK\n"));
        String pid = banner.replaceFirst("(?s).*node 3 +\\S+ +pid (\\d+).*", "$1");
        processes.run(inShell(kill.get(3).replace("PID", pid))).with(0);
        String victory = withoutTerms(kill.get(4).replaceFirst("(?s).*\\.\\.\\. ", ""));
        String defeat = "partition=2 term role=follower leader=2";
        Await.until("node 1 or node 2 wins", LIMIT, () -> {
            String shown = withoutTerms(watcher.shown());
            return shown.contains(victory) || shown.contains(defeat);
        });
        proxy.type(kill.get(5));
        proxy.await(kill.get(6));

        List<String> transfer = blocks("### Transfer money");
        proxy.type(transfer.get(0));
        proxy.await(transfer.get(1));
    }
}
