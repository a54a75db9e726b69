package io.ringleader.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ringleader.lab.linearizability.Operation;
import io.ringleader.lab.trace.TraceEvent;
import io.ringleader.lab.trace.TraceRing;
import io.ringleader.lab.trace.TraceWriter;
import io.ringleader.raft.Role;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Checks that the trace of a simulated cluster shows what really happened. */
@Tag("long")
class TracingTest {
    private static long seed;

    private static List<TraceEvent> events;
    private static Outcome traced;

    @BeforeAll
    static void runOnce() {
        ((Logger) LoggerFactory.getLogger("io.ringleader")).setLevel(Level.OFF);
        seed = Seeds.withHistory().findFirst().orElseThrow();
        TraceRing ring = new TraceRing(256 << 20);
        traced = Simulation.run(seed, ring);
        events = traced.withClients(ring.events());
    }

    /** Otherwise each full garbage collection of later tests would have to visit all events. */
    @AfterAll
    static void forgetTheRun() {
        events = null;
        traced = null;
    }

    @Test
    void tracingChangesNoBehaviour() {
        assertThat(traced.eventHash()).isEqualTo(Simulation.run(seed).eventHash());
    }

    @Test
    void timeNeverGoesBack() {
        assertThat(events).isSortedAccordingTo((a, b) -> Long.compare(a.atNanos(), b.atNanos()));
    }

    @Test
    void everyMessageIsSentBeforeItArrives() {
        Set<Long> sent = new HashSet<>();
        Set<Long> ended = new HashSet<>();
        for (TraceEvent event : events) {
            if (event instanceof TraceEvent.Sent message) {
                assertThat(sent.add(message.id())).isTrue();
            } else if (event instanceof TraceEvent.Delivered message) {
                assertThat(sent.contains(message.id())).as(event.toString()).isTrue();
                assertThat(ended.add(message.id())).as(event.toString()).isTrue();
            } else if (event instanceof TraceEvent.Dropped message) {
                assertThat(sent.contains(message.id())).as(event.toString()).isTrue();
                assertThat(ended.add(message.id())).as(event.toString()).isTrue();
            }
        }
        assertThat(ended.size()).isGreaterThan(sent.size() * 9 / 10);
    }

    @Test
    void noServerCommitsEntriesThatItDoesNotHave() {
        Map<String, Long> last = new HashMap<>();
        Map<String, Long> term = new HashMap<>();
        int elections = 0;
        for (TraceEvent event : events) {
            if (event instanceof TraceEvent.Loaded found) {
                last.put(found.node() + "/" + found.partition(), found.lastIndex());
                term.put(found.node() + "/" + found.partition(), found.term());
            } else if (event instanceof TraceEvent.Appended entries) {
                last.put(entries.node() + "/" + entries.partition(), entries.toIndex());
            } else if (event instanceof TraceEvent.SnapshotInstalled point) {
                last.merge(point.node() + "/" + point.partition(), point.index(), Math::max);
            } else if (event instanceof TraceEvent.TermChanged change) {
                term.put(change.node() + "/" + change.partition(), change.term());
            } else if (event instanceof TraceEvent.Committed committed) {
                assertThat(committed.index())
                        .isLessThanOrEqualTo(last.get(committed.node() + "/" + committed.partition()));
            } else if (event instanceof TraceEvent.RoleChanged change && change.role() == Role.LEADER) {
                assertThat(change.term()).isEqualTo(term.get(change.node() + "/" + change.partition()));
                elections++;
            }
        }
        assertThat(elections).isGreaterThan(3);
    }

    @Test
    void everyOperationTookEffectWhileItWasUnderWay() {
        Map<String, TraceEvent.Invoked> asked = new HashMap<>();
        int explained = 0;
        for (TraceEvent event : events) {
            if (event instanceof TraceEvent.Invoked invoked) {
                assertThat(asked.put(invoked.client() + "/" + invoked.operation(), invoked))
                        .isNull();
            } else if (event instanceof TraceEvent.Completed heard && heard.linearizedNanos() >= 0) {
                TraceEvent.Invoked invoked = asked.get(heard.client() + "/" + heard.operation());
                assertThat(heard.linearizedNanos()).isGreaterThanOrEqualTo(invoked.atNanos());
                assertThat(heard.unknown() || heard.linearizedNanos() <= heard.atNanos())
                        .as(heard.toString())
                        .isTrue();
                explained += heard.unknown() ? 0 : 1;
            }
        }
        assertThat(explained).isPositive().isEqualTo((int) traced.history().operations().stream()
                .filter(Operation::isCompleted)
                .count());
    }

    @Test
    void theTraceHasEveryKindOfEvent() {
        Set<Class<? extends TraceEvent>> missing = new HashSet<>(List.of(
                TraceEvent.Life.class,
                TraceEvent.Synced.class,
                TraceEvent.Applied.class,
                TraceEvent.SnapshotTaken.class,
                TraceEvent.SnapshotInstalled.class,
                TraceEvent.LinkChanged.class,
                TraceEvent.ClockSkewed.class,
                TraceEvent.Invoked.class,
                TraceEvent.Completed.class,
                TraceEvent.Note.class));
        events.forEach(event -> missing.remove(event.getClass()));
        eventsOfRareFaults().forEach(event -> missing.remove(event.getClass()));
        assertThat(missing).isEmpty();
    }

    /** A node with a wrong clock is cut off until it needs a snapshot. Many random runs lack these faults. */
    private static List<TraceEvent> eventsOfRareFaults() {
        TraceRing ring = new TraceRing(64 << 20);
        ClusterOptions options = new ClusterOptions();
        options.partitions = 1;
        SimCluster cluster = new SimCluster(3, options, ring);
        cluster.start().awaitLeaders().awaitVoters();
        int follower = cluster.followerOf(0);
        cluster.skew(follower, 1_000);
        cluster.isolate(follower);
        TextClient client = cluster.client(cluster.leaderOf(0));
        for (long bytes = 0; bytes < 2 * cluster.config().limits().walMaxBytes(); bytes += 4_000) {
            assertThat(client.ask(TextClient.set("k", 0, "v".repeat(4_000)))).isEqualTo("STORED");
        }
        cluster.heal();
        cluster.awaitEqualReplicas();
        return ring.events();
    }

    @Test
    void aTraceShowsTheEndOfEveryFault() {
        TraceRing ring = new TraceRing(64 << 20);
        SimCluster cluster = new SimCluster(3, new ClusterOptions(), ring);
        cluster.start().awaitLeaders();
        cluster.pause(1, 100);
        cluster.isolate(2);
        cluster.world().clogLink("node1", "node3", 50);
        cluster.runMillis(200);
        cluster.heal();
        cluster.kill(3);
        cluster.runMillis(100);

        List<String> lines = ring.events().stream().map(TraceWriter::line).toList();
        assertThat(lines).anyMatch(line -> line.contains("life node=1 phase=pause detail=\"for 100 ms\""));
        assertThat(lines).anyMatch(line -> line.contains("life node=1 phase=resume"));
        assertThat(lines).anyMatch(line -> line.contains("life node=3 phase=kill"));
        assertThat(lines).anyMatch(line -> line.contains("link from=1 to=3 state=clogged"));
        assertThat(lines).anyMatch(line -> line.contains("link from=1 to=3 state=mended"));
        assertThat(lines.stream().filter(line -> line.contains(" state=cut ")).count())
                .isEqualTo(4);
        assertThat(lines.stream()
                        .filter(line -> line.contains(" to=2 state=mended "))
                        .count())
                .isEqualTo(2);
    }

    @Test
    void aFailureIsTheLastEvent() {
        TraceRing ring = new TraceRing(64 << 20);
        SimCluster cluster = new SimCluster(3, new ClusterOptions(), ring);

        assertThatThrownBy(() -> cluster.runUntil(() -> false, 10, "pigs fly")).isInstanceOf(SimulationFailure.class);

        List<TraceEvent> told = ring.events();
        assertThat(told.getLast())
                .isEqualTo(new TraceEvent.Failed(10_000_000, "It did not come true within 10 ms that pigs fly"));
    }
}
