package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.browser.Chromium;
import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The page of a running cluster, in a browser. */
@Timeout(180)
@Tag("long")
class StatusPageIT {
    private static final Duration SOON = Duration.ofSeconds(60);

    private static final String COLOURS_OF_LEADERS =
            "new Set([...document.querySelectorAll('.cell.leader')].map((cell) => getComputedStyle(cell).fill)).size";

    private static final String VISIBLE_MEMORY_ROWS =
            "[...document.querySelectorAll('[data-row]')].filter((row) => row.offsetHeight).map((row) => row.dataset.row).join()";

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    @Test
    void thePageShowsADeadNode() throws Exception {
        Optional<Path> program = Chromium.program();
        Assumptions.assumeTrue(program.isPresent(), Chromium.MISSING);
        ProcessCluster cluster = ProcessCluster.started(processes, Map.of());
        try (Chromium browser =
                Chromium.start(program.get(), Path.of("target", "chromium").toAbsolutePath())) {
            browser.open(URI.create("http://127.0.0.1:" + cluster.node(1).httpPort + "/"));
            Await.untilPasses("all is well", SOON, () -> {
                assertThat(text(browser, "#health")).isEqualTo("All is well");
                assertThat(count(browser, "#ring .segment")).isEqualTo(ProcessCluster.PARTITIONS);
                assertThat(count(browser, "#ring .cell.leader")).isEqualTo(ProcessCluster.PARTITIONS);
                assertThat(count(browser, "#logs .entry.committed")).isPositive();
                assertThat(count(browser, "#memory .now progress")).isEqualTo(count(browser, "#memory [data-row]"));
                assertThat(evaluate(browser, VISIBLE_MEMORY_ROWS)).isEqualTo("items");
            });
            assertThat(evaluate(browser, COLOURS_OF_LEADERS)).isEqualTo(1.0);
            assertThat(text(browser, "#nodes")).contains("free on disk").doesNotContain("NaN");
            Files.write(Path.of("target", "status.png"), browser.screenshot());

            cluster.node(2).kill();
            Await.until("node 2 is seen to be down", SOON, () -> count(browser, "#nodes .down[data-node=\"2\"]") == 1);
            cluster.node(2).start();
            Await.until(
                    "all is well again", SOON, () -> text(browser, "#health").equals("All is well"));

            cluster.node(1).kill();
            Await.until("node 1 is seen to be down", SOON, () -> count(browser, "#nodes .down[data-node=\"1\"]") == 1);
            Await.until(
                    "the others lead",
                    SOON,
                    () -> text(browser, "#health").equals("Node 1 is down. The others serve everything"));

            try (SocketClient client = cluster.node(2).connect()) {
                client.set("a", "1");
            }
            browser.open(URI.create("http://127.0.0.1:" + cluster.node(2).httpPort + "/"));
            String earlierWrites = "traffic.points.length > 0 && traffic.shown(Date.now()).some((at) => at.writes > 0)";
            Await.until(
                    "the chart shows the earlier write",
                    SOON,
                    () -> evaluate(browser, earlierWrites).equals(true));
            assertThat(count(browser, "#chart .time")).isPositive();
            Await.until("a page that is opened later shows the elections", SOON, () -> {
                evaluate(browser, "document.getElementById('span').click()");
                return count(browser, "#events .leader") > 0;
            });
            Files.write(Path.of("target", "status-later.png"), browser.screenshot());

            browser.size(390, 844, true);
            browser.drawn();
            assertThat(browser.evaluate("document.documentElement.scrollWidth <= innerWidth"))
                    .as("a phone shows its whole width")
                    .isEqualTo(true);
            assertThat(browser.requests()).allMatch(address -> address.endsWith("/events/all"));
            assertThat(browser.complaints()).noneMatch(complaint -> complaint.contains("exceptionThrown"));
        }
    }

    @Test
    void aSilentNodeIsNotShownAsANodeWithoutAPort() throws Exception {
        assertThat(afterOnlyNode1HasSpoken("[1100, 9000].map((now) => cluster.hasNoPort(2, now)).join()"))
                .isEqualTo("false,true");
    }

    @Test
    void aFailureBeforeThePageWasOpenedIsListedOnce() throws Exception {
        assertThat(afterOnlyNode1HasSpoken("""
                        cluster.hear({ node: 1, past: [], events: [{ at: 500, kind: 'down', node: 3 }] }, 60000);
                        const others = [{ node: 2, reached: true }, { node: 3, reached: false }];
                        cluster.hear({ node: 1, others, partitions: [0] }, 60000);
                        cluster.hear({ node: 3, down: 'Connection refused' }, 60000);
                        cluster.look(60000);
                        cluster.events.map((event) => event.text + ' at ' + event.at).join()""")).isEqualTo("Node 3 is down at 500");
    }

    @Test
    void aSilentNodeIsDownOnlyIfNoOtherNodeReachesIt() throws Exception {
        assertThat(afterOnlyNode1HasSpoken("""
                        cluster.hear({ node: 2, others: [], partitions: [] }, 1000);
                        cluster.hear({ node: 2, down: 'Read timed out' }, 2000);
                        [true, false].map((reached) => {
                          cluster.hear({ node: 1, others: [{ node: 2, reached }], partitions: [0] }, 9000);
                          cluster.look(9000);
                          return cluster.isUp(2);
                        }).join()""")).isEqualTo("true,false");
    }

    @Test
    void aSilentLeaderIsKnownFromItsFollowers() throws Exception {
        assertThat(afterOnlyNode1HasSpoken("cluster.leaderOf(0) + ' of ' + cluster.holders(0).join()"))
                .isEqualTo("2 of 1,2");
    }

    @Test
    void aPageWithoutAnyNodeDoesNotClaimThatAllNodesAreDown() throws Exception {
        assertThat(afterOnlyNode1HasSpoken("cluster.look(9000); cluster.health()[1]"))
                .isEqualTo("This page reaches no node");
    }

    @Test
    void anElectionWhileThePageReconnectsIsShown() throws Exception {
        assertThat(afterOnlyNode1HasSpoken("""
                        cluster.hear({ node: 1, past: [], events: [] }, 1000);
                        cluster.node(1).state.wallMillis = 61000;
                        const won = (at) => ({ at, kind: 'leader', node: 1, partitions: [0], detail: '' });
                        cluster.hear({ node: 1, past: [], events: [won(2000), won(60000)] }, 61000);
                        cluster.events.map((event) => event.at).join()""")).isEqualTo("60000");
    }

    /** Node 1 does not name node 3 any more, because node 3 is not in the ring. */
    @Test
    void aStoppedNodeThatHasLeftTheRingIsNotShown() throws Exception {
        assertThat(afterOnlyNode1HasSpoken("""
                        cluster.hear({ node: 3, down: 'Connection refused' }, 1000);
                        cluster.look(1000);
                        cluster.ids().join()""")).isEqualTo("1,2");
    }

    /** The leader already sends new entries to node 1, but node 1 does not have all earlier entries yet. */
    @Test
    void aReplicaThatLacksEntriesIsShownAsBehind() throws Exception {
        assertThat(afterOnlyNode1HasSpoken("""
                        const followers = [{ node: 1, sync: 'replicate' }];
                        const leader = { partition: 0, role: 'leader', term: 3, followers };
                        cluster.hear({ node: 2, replicas: [leader] }, 1000);
                        cluster.replica(1, 0).caughtUp = false;
                        cluster.behind(0).join()""")).isEqualTo("1");
    }

    /** Node 1 is a follower, so it does not know why node 2 was elected. Each partition has its own term. */
    @Test
    void anElectionShowsOnlyTheReasonOfTheWinnerAndTheTermOfOnePartition() throws Exception {
        assertThat(afterOnlyNode1HasSpoken("""
                        const won = (at, partitions, detail) => ({ at, kind: 'leader', node: 2, partitions, detail });
                        cluster.hear({ node: 1, past: [], events: [won(0, [0], 'term 3: heard'), won(60000, [0, 1], 'term 4: heard')] }, 1000);
                        cluster.hear({ node: 2, past: [], events: [won(60000, [0, 1], 'term 4: timeout')] }, 1000);
                        cluster.events.map(detailOf).join()""")).isEqualTo("timeout,term 3");
    }

    /** Node 1 has restarted, so it has learned of the second election late. */
    @Test
    void eachElectionIsListedOnceWithItsOwnTimeAndReason() throws Exception {
        assertThat(afterOnlyNode1HasSpoken("""
                        const won = (at, term, why) =>
                          ({ at, kind: 'leader', node: 2, partitions: [0], terms: [term], detail: `term ${term}: ${why}` });
                        cluster.hear({ node: 1, past: [], events: [won(90000, 3, 'heard')] }, 99000);
                        cluster.hear({ node: 2, past: [], events: [won(37000, 1, 'start'), won(44000, 3, 'failure')] }, 99000);
                        cluster.events.map((event) => event.at + ' ' + detailOf(event)).join()""")).isEqualTo("44000 term 3: failure,37000 term 1: start");
    }

    @Test
    void twoFailuresWithinSecondsAreBothListed() throws Exception {
        assertThat(afterOnlyNode1HasSpoken("""
                        for (const node of [1, 2]) {
                          const events = ['down', 'up', 'down'].map((kind, k) => ({ at: 4000 * k - node, kind, node: 3 }));
                          cluster.hear({ node, past: [], events }, 9000);
                        }
                        cluster.events.map((event) => event.kind).join()""")).isEqualTo("down,up,down");
    }

    @Test
    void theStepsOfAnElectionKeepTheirOrderIfTheyArriveAtOnce() throws Exception {
        assertThat(listedAfter("""
                        role(2000, 1, 'candidate', 0, 4);
                        role(2000, 1, 'leader', 0, 4);""")).containsExactly("1 candidate 0", "1 leader 0");
    }

    /** The second win is close enough to the first win to share its line, but the two candidacies are too far apart. */
    @Test
    void aWinDoesNotJoinALineBeforeItsCandidacy() throws Exception {
        assertThat(listedAfter("""
                        role(2000, 1, 'candidate', 0, 4);
                        role(2400, 1, 'leader', 0, 4);
                        role(3600, 1, 'candidate', 1, 4);
                        role(3700, 1, 'leader', 1, 4);""")).containsExactly("1 candidate 0", "1 leader 0", "1 candidate 1", "1 leader 1");
    }

    @Test
    void simultaneousElectionsShareTheirLines() throws Exception {
        assertThat(listedAfter("""
                        for (const partition of [0, 1]) {
                          role(2000 + 100 * partition, 1, 'candidate', partition, 4);
                          role(2050 + 100 * partition, 1, 'leader', partition, 4);
                        }""")).containsExactly("1 candidate 0,1", "1 leader 0,1");
    }

    /** Node 3 remembers the win by its own clock, which is a minute behind. */
    @Test
    void aSlowClockDoesNotPutAWinBeforeItsCandidacy() throws Exception {
        assertThat(listedAfter("""
                        role(90000, 1, 'candidate', 0, 4);
                        role(90010, 1, 'leader', 0, 4);
                        const won = { at: 30020, kind: 'leader', node: 1, partitions: [0], terms: [4], detail: 'term 4: heard' };
                        cluster.hear({ node: 3, past: [], events: [won] }, 91000);""")).containsExactly("1 candidate 0", "1 leader 0");
    }

    @Test
    void aCandidacyThatArrivesLateIsListedBeforeTheNextTerm() throws Exception {
        assertThat(listedAfter("""
                        role(2000, 1, 'candidate', 0, 5);
                        role(2000, 1, 'leader', 0, 5);
                        role(2150, 3, 'candidate', 0, 4);""")).containsExactly("3 candidate 0", "1 candidate 0", "1 leader 0");
    }

    @Test
    void anElectionOfANewClusterIsListedLastDespiteItsLowTerm() throws Exception {
        assertThat(listedAfter("""
                        role(2000, 1, 'leader', 0, 5);
                        role(60000, 3, 'leader', 0, 1);""")).containsExactly("1 leader 0", "3 leader 0");
    }

    @Test
    void aFailureIsListedBeforeTheElectionThatItHasCaused() throws Exception {
        assertThat(listedAfter("""
                        cluster.hear({ node: 2, others: [], partitions: [] }, 1900);
                        cluster.hear({ node: 2, down: 'it has closed the connection' }, 2000);
                        role(2100, 1, 'candidate', 0, 4);
                        role(2100, 1, 'leader', 0, 4);
                        cluster.hear({ node: 1, others: [{ node: 2, reached: false }], partitions: [0] }, 2110);
                        cluster.look(2200);""")).containsExactly("2 down", "1 candidate 0", "1 leader 0");
    }

    /** Only the HTTP port of node 2 has failed at first. */
    @Test
    void aFailureIsNotDatedByAnOldMessage() throws Exception {
        assertThat(afterOnlyNode1HasSpoken("""
                        cluster.hear({ node: 2, others: [], partitions: [] }, 1900);
                        cluster.hear({ node: 1, others: [{ node: 2, reached: false }], partitions: [0] }, 60000);
                        cluster.look(60000);
                        cluster.events.map((event) => event.text + ' at ' + event.at).join()""")).isEqualTo("Node 2 is down at 60000");
    }

    /** Returns the node, the kind and the partitions of each line that the page lists, from the oldest to the newest. */
    private static String[] listedAfter(String statements) throws Exception {
        Object lines = afterOnlyNode1HasSpoken("""
                const role = (now, node, name, partition, term) =>
                  cluster.hear({ node, event: `type=role partition=${partition} term=${term} role=${name}` }, now);
                %s
                cluster.events.map((line) => `${line.node} ${line.kind} ${line.partitions}`.trim()).reverse().join(';')
                """.formatted(statements));
        return lines.toString().split(";", -1);
    }

    /** Evaluates an expression in the page, which has received the state of node 1 only. Node 2 leads the partition. */
    private static Object afterOnlyNode1HasSpoken(String expression) throws Exception {
        Optional<Path> program = Chromium.program();
        Assumptions.assumeTrue(program.isPresent(), Chromium.MISSING);
        String source = Files.readString(Path.of("src/main/resources/io/ringleader/http/cluster.js"));
        try (Chromium browser =
                Chromium.start(program.get(), Path.of("target", "chromium").toAbsolutePath())) {
            browser.open(URI.create("about:blank"));
            return browser.evaluate(source + """
                    const cluster = new Cluster();
                    cluster.hear({ node: 1, cluster: 'c', others: [{ node: 2, reached: true }], partitions: [0] }, 1000);
                    cluster.hear({ node: 1, replicas: [{ partition: 0, role: 'follower', term: 3, leader: 2, followers: [] }] }, 1000);
                    cluster.look(1000);
                    """ + expression);
        }
    }

    private static String text(Chromium browser, String selector) throws IOException {
        return (String) evaluate(browser, "document.querySelector('" + selector + "').textContent");
    }

    private static int count(Chromium browser, String selector) throws IOException {
        return ((Double) evaluate(browser, "document.querySelectorAll('" + selector + "').length")).intValue();
    }

    private static Object evaluate(Chromium browser, String expression) throws IOException {
        try {
            return browser.evaluate(expression);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Interrupted while the browser was asked.");
        }
    }
}
