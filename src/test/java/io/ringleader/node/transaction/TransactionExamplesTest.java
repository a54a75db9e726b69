package io.ringleader.node.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that a node answers the examples in docs/transactions.md as the page says. The page indents the answers. */
class TransactionExamplesTest {
    private static final Pattern EXAMPLE = Pattern.compile("```telnet\n(.*?)```", Pattern.DOTALL);

    @Test
    void theExamplesOfTheDocumentationAnswerAsTheySay() throws IOException {
        String page = Files.readString(Path.of("docs/transactions.md"));
        TextClient client = OneThreadCluster.running(1).client(1);
        Matcher example = EXAMPLE.matcher(page);
        int found = 0;
        while (example.find()) {
            run(client, example.group(1).lines().toList());
            found++;
        }
        assertThat(found).isEqualTo(4);
    }

    private static void run(TextClient client, List<String> lines) {
        List<String> said = new ArrayList<>();
        List<String> answer = new ArrayList<>();
        for (String line : lines) {
            if (!line.startsWith("    ") && !answer.isEmpty()) {
                check(client, said, answer);
            }
            (line.startsWith("    ") ? answer : said).add(line.strip());
        }
        check(client, said, answer);
    }

    private static void check(TextClient client, List<String> said, List<String> answer) {
        assertThat(client.ask(String.join("\r\n", said))).as("%s", said).isEqualTo(String.join("\r\n", answer));
        said.clear();
        answer.clear();
    }
}
