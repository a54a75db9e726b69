package io.ringleader.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.RingRecord;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.RawClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the statistics, lists and watchers for operators in a simulated cluster. */
class AdministrationClusterTest {
    private static final String METADUMP = "key=\\S+ exp=(-1|\\d+) la=0 cas=\\d+ fetch=no cls=1 size=\\d+ flags=\\d+ ";

    @Test
    void aMetadumpListsEveryKeyOnceWhileWritesGoOn() {
        OneThreadCluster cluster = OneThreadCluster.running(11);
        TextClient writer = cluster.client(1);
        List<String> stored = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            writer.send(TextClient.set("steady" + i, i % 3 == 0 ? 1_000 : 0, "value" + i), stored::add);
        }
        cluster.runUntil(() -> stored.size() == 2_000, 20_000, "all is stored");
        cluster.runMillis(500);
        RawClient reader = new RawClient(cluster, 2, "lru_crawler metadump all\r\n");
        int[] writes = {0};
        while (!reader.text().endsWith("END\r\n")) {
            for (int i = 0; i < 5; i++) {
                writer.send(TextClient.set("steady" + writes[0]++ % 2_000, 0, "changed"), answer -> {});
                writer.send(TextClient.set("new" + writes[0], 0, "v"), answer -> {});
            }
            cluster.runMillis(1);
            assertThat(writes[0]).as("writes until the end of the list").isLessThan(100_000);
        }
        String[] lines = reader.text().split("\r?\n");
        assertThat(lines[0]).isEqualTo("OK");
        TreeSet<String> keys = new TreeSet<>();
        for (int i = 1; i < lines.length - 1; i++) {
            assertThat(lines[i]).matches(METADUMP);
            assertThat(keys.add(lines[i].split("[= ]")[1])).as(lines[i]).isTrue();
        }
        for (int i = 0; i < 2_000; i++) {
            assertThat(keys).contains("steady" + i);
        }
    }

    @Test
    void whereNodesOutnumberReplicasTheListsOfAllNodesHaveAllKeys() {
        OneThreadCluster cluster = OneThreadCluster.ofSize(18, 5, 10);
        TextClient client = cluster.client(1);
        TreeSet<String> expected = new TreeSet<>();
        for (int i = 0; i < 100; i++) {
            client.send(TextClient.set("key" + i, 0, "v"), answer -> {});
            expected.add("key" + i);
        }
        cluster.runUntil(() -> client.waiting() == 0, 20_000, "all is stored");
        cluster.runMillis(1_000);
        TreeSet<String> listed = new TreeSet<>();
        for (int node : cluster.nodes()) {
            String heard = cluster.askRaw(node, "lru_crawler metadump all\r\n", "END\r\n");
            List<Integer> here = cluster.config().buildRing().partitionsOf(node);
            for (String line : heard.split("\r?\n")) {
                if (line.startsWith("key=")) {
                    String key = line.split("[= ]")[1];
                    listed.add(key);
                    assertThat(here).contains(cluster.partitionOf(key));
                }
            }
        }
        assertThat(listed).isEqualTo(expected);
    }

    @Tag("check")
    @Test
    void aSlowReaderOfAListDelaysOthersOnlyBriefly() {
        OneThreadCluster cluster = OneThreadCluster.running(12);
        TextClient client = cluster.client(1);
        for (int i = 0; i < 3_000; i++) {
            client.send(TextClient.set("k".repeat(200) + i, 0, "v"), answer -> {});
        }
        cluster.runUntil(() -> client.waiting() == 0, 20_000, "all is stored");
        RawClient lazy = new RawClient(cluster, 1, "");
        cluster.runMillis(10);
        lazy.setReading(false);
        lazy.says("lru_crawler metadump all\r\n");
        cluster.runMillis(1_000);
        assertThat(client.ask("lru_crawler metadump all")).isEqualTo("BUSY currently processing crawler request");
        cluster.runMillis(61_000);
        assertThat(lazy.isClosed()).isTrue();
        String heard = cluster.askRaw(1, "lru_crawler metadump all\r\n", "END\r\n");
        assertThat(heard.split("\n")).hasSize(3_002);
    }

    @Test
    void aWatcherOfRaftSeesAnElection() {
        OneThreadCluster cluster = OneThreadCluster.running(13);
        int leader = cluster.leaderOf(0);
        int follower = cluster.followerOf(0);
        RawClient watcher = new RawClient(cluster, follower, "watch raft\r\n");
        cluster.runMillis(100);
        cluster.crash(leader);
        cluster.runUntil(() -> cluster.leaderOf(0) != 0, 20_000, "partition 0 has a new leader");
        int newLeader = cluster.leaderOf(0);
        cluster.set(follower, cluster.keyOf(0, 0), "v");
        cluster.runMillis(2_000);
        List<String> lines = List.of(watcher.text().split("\r?\n"));
        assertThat(lines.get(0)).isEqualTo("OK");
        String start = "ts=\\d+\\.\\d{6} gid=\\d+ ";
        assertThat(lines.subList(1, lines.size()))
                .allSatisfy(line ->
                        assertThat(line).matches(start + "type=(role|refusal|commit|snapshot) partition=\\d+ .*"));
        assertThat(lines)
                .anyMatch(line -> line.matches(
                        start + "type=role partition=0 term=\\d+ role=\\w+ leader=" + newLeader + " reason=\".+\""));
        assertThat(lines)
                .anyMatch(line ->
                        line.matches(start + "type=commit partition=0 term=\\d+ index=\\d+ entries=\\d+ bytes=\\d+"));
    }

    @Test
    void commitsAreSummedUpForAWatcher() {
        OneThreadCluster cluster = OneThreadCluster.running(14);
        RawClient watcher = new RawClient(cluster, 1, "watch raft\r\n");
        TextClient client = cluster.client(1);
        String key = cluster.keyOf(0, 0);
        cluster.runMillis(100);
        for (int i = 0; i < 200; i++) {
            assertThat(client.ask(TextClient.set(key, 0, "v" + i))).isEqualTo("STORED");
        }
        cluster.runMillis(1_000);
        List<String> commits = watcher.text()
                .lines()
                .filter(line -> line.contains("type=commit partition=0 "))
                .toList();
        long entries = commits.stream()
                .mapToLong(line -> Long.parseLong(line.replaceAll(".* entries=(\\d+) .*", "$1")))
                .sum();
        assertThat(entries).isGreaterThanOrEqualTo(200);
        assertThat(commits).hasSizeLessThan(20);
    }

    @Test
    void aClusterWithUsersRequiresALogin() {
        OneThreadCluster cluster = OneThreadCluster.running(15, options -> options.passwords = Map.of("ann", "apple"));
        TextClient client = cluster.client(1);
        assertThat(client.ask("get somekey")).isEqualTo("CLIENT_ERROR unauthenticated");
        long before = cluster.nowMillis();
        assertThat(client.ask("set login 0 0 9\r\nann peach")).startsWith("CLIENT_ERROR authentication failure");
        assertThat(cluster.nowMillis() - before).isGreaterThanOrEqualTo(200);
        assertThat(client.ask("set login 0 0 9\r\nann apple")).isEqualTo("STORED");
        assertThat(client.value("login")).as("a login is no set").isNull();
        assertThat(client.ask(TextClient.set("k", 0, "v"))).isEqualTo("STORED");
        assertThat(client.value("k")).isEqualTo("v");
        assertThat(client.ask("stats")).contains("STAT auth_cmds 2\r\n", "STAT auth_errors 1\r\n");
        assertThat(client.ask("stats settings"))
                .contains("STAT auth_enabled_sasl yes\r\n", "STAT auth_enabled_ascii yes\r\n")
                .doesNotContain("apple");
    }

    @Test
    void statisticsHaveTheNamesThatToolsKnow() {
        OneThreadCluster cluster = OneThreadCluster.running(16);
        TextClient client = cluster.client(1);
        assertThat(client.ask(TextClient.set("a", 0, "x".repeat(100)))).isEqualTo("STORED");
        assertThat(client.ask(TextClient.set("b", 0, "x".repeat(1_000)))).isEqualTo("STORED");
        cluster.runMillis(500);
        assertThat(cluster.stats(1, "stats"))
                .containsEntry("curr_items", "2")
                .containsEntry("total_items", "2")
                .containsEntry("cmd_set", "2")
                .containsEntry("evictions", "0")
                .containsEntry("log_watchers", "0")
                .containsEntry("max_connections", "1000");
        assertThat(cluster.stats(1, "stats settings"))
                .containsEntry("tcpport", "11001")
                .containsEntry("evictions", "off")
                .containsEntry("shutdown_command", "no");
        assertThat(cluster.stats(1, "stats items"))
                .containsEntry("items:1:number", "2")
                .containsEntry("items:1:mem_requested", "1294");
        assertThat(cluster.stats(1, "stats sizes")).containsOnly(Map.entry("224", "1"), Map.entry("1120", "1"));
        assertThat(cluster.stats(1, "stats slabs"))
                .containsEntry("active_slabs", "1")
                .containsEntry("1:used_chunks", "2")
                .containsEntry("1:chunk_size", "647")
                .containsEntry("1:total_pages", "1")
                .containsEntry("1:cmd_set", "2");
        assertThat(cluster.stats(1, "stats conns").keySet()).anyMatch(name -> name.matches("\\d+:secs_since_last_cmd"));
        assertThat(client.ask("stats nonsense")).isEqualTo("ERROR");
        assertThat(client.ask("stats reset")).isEqualTo("RESET");
        assertThat(cluster.stats(1, "stats")).containsEntry("cmd_set", "0").containsEntry("curr_items", "2");
        String[] names = client.ask("stats").split("\r\n");
        assertThat(names[0]).startsWith("STAT pid ");
    }

    /** The exporters for Prometheus, collectd, Telegraf, Datadog and Zabbix read these names. */
    @Test
    void statisticsForMonitoringExist() {
        OneThreadCluster cluster = OneThreadCluster.running(19);
        TextClient client = cluster.client(1);
        String tooLarge = "x".repeat((int) cluster.config().limits().itemMaxBytes() + 1);
        assertThat(client.ask(TextClient.set("a", 0, tooLarge))).isEqualTo("SERVER_ERROR object too large for cache");
        String silent = "set a 0 0 " + tooLarge.length() + " noreply\r\n" + tooLarge;
        assertThat(client.ask(silent + "\r\nget a")).isEqualTo("END");
        assertThat(cluster.stats(1, "stats"))
                .containsEntry("store_too_large", "2")
                .containsKeys("store_no_memory", "evicted_unfetched", "direct_reclaims", "lru_crawler_starts");
        assertThat(cluster.stats(1, "stats settings")).containsEntry("lru_crawler", "no");
        assertThat(cluster.stats(1, "stats items")).containsKeys("items:1:evicted_time", "items:1:tailrepairs");
    }

    /**
     * Clients of hosted memcached services send {@code config get cluster}. The length in the answer counts both lines,
     * each with its newline.
     */
    @Test
    void clientsFindAllNodesThroughOne() {
        OneThreadCluster cluster = OneThreadCluster.running(21);
        String heard = cluster.askRaw(
                1,
                "config get cluster\r\nget AmazonElastiCache:cluster\r\nget AmazonElastiCache:Cluster\r\n",
                "END\r\nEND\r\n");
        String[] answers = heard.split("(?<=\n\r\nEND\r\n)");
        assertThat(answers[0]).matches("CONFIG cluster 0 \\d+\r\n\\d+\n(\\S+\\|\\S+\\|1100[123] ?){3}\n\r\nEND\r\n");
        String list = answers[0].substring(answers[0].indexOf('\n') + 1, answers[0].length() - "\r\nEND\r\n".length());
        assertThat(answers[0]).startsWith("CONFIG cluster 0 " + list.length() + "\r\n");
        assertThat(answers[1]).isEqualTo(answers[0].replace("CONFIG cluster", "VALUE AmazonElastiCache:cluster"));
        assertThat(answers[2]).isEqualTo("END\r\n");
    }

    /**
     * A client keeps the list with the highest version. Release 0.1.0 used Unix seconds as the version, so later
     * versions must be higher.
     */
    @Test
    void theVersionOfTheNodeListRisesWithTheRing() {
        OneThreadCluster cluster = OneThreadCluster.running(22);
        long before = versionOfNodes(cluster, 1);
        assertThat(before).isGreaterThan(1_900_000_000L).isEqualTo(versionOfNodes(cluster, 2));
        cluster.apply(2, 1, 2, 3);
        cluster.runMillis(1_000);
        assertThat(versionOfNodes(cluster, 3)).isGreaterThan(before);
    }

    @Test
    void clientsFindMovedNodesBeforeTheRingNamesTheirAddresses() {
        OneThreadCluster cluster = OneThreadCluster.running(23);
        RingRecord now = cluster.ring();
        cluster.nodes().forEach(cluster::kill);
        cluster.nodes().forEach(cluster::moveMachine);
        List<RingRecord.Member> moved =
                cluster.nodes().stream().map(cluster::member).toList();
        RingRecord written = now.withNodes(now.replicas(), moved);
        for (int node : cluster.nodes()) {
            cluster.configure(node, cluster.file(written));
            cluster.start(node);
        }
        cluster.awaitLeaders().runMillis(2_000);

        String heard = cluster.askRaw(1, "config get cluster\r\n", "END\r\n");
        assertThat(moved)
                .allSatisfy(node -> assertThat(heard)
                        .contains(node.clientHost() + "|" + node.client().port()));
    }

    private static long versionOfNodes(OneThreadCluster cluster, int node) {
        String heard = cluster.askRaw(node, "config get cluster\r\n", "END\r\n");
        return Long.parseLong(heard.lines().skip(1).findFirst().orElseThrow());
    }

    @Test
    void aCachedumpListsKeysUpToItsLimit() {
        OneThreadCluster cluster = OneThreadCluster.running(20);
        TextClient client = cluster.client(1);
        for (int i = 0; i < 2_000; i++) {
            client.send(TextClient.set("k".repeat(100) + i, 0, "v"), answer -> {});
        }
        client.send(TextClient.set("caf\u00e9", 100, "12345"), answer -> {});
        cluster.runUntil(() -> client.waiting() == 0, 20_000, "all is stored");
        cluster.runMillis(500);
        RawClient first = new RawClient(cluster, 1, "");
        cluster.runMillis(10);
        first.setReading(false);
        first.says("lru_crawler metadump all\r\n");
        cluster.runMillis(100);
        RawClient second = new RawClient(cluster, 1, "stats cachedump 1 0\r\nstats cachedump 1 3\r\nversion\r\n");
        cluster.runMillis(1_000);
        assertThat(second.text()).isEmpty();
        first.setReading(true);
        cluster.runUntil(() -> second.text().contains("VERSION"), 10_000, "both lists are whole");
        assertThat(first.text()).endsWith("END\r\n");
        String[] lists = second.text().split("END\r\n");
        assertThat(lists[0].split("\r\n"))
                .hasSize(2_001)
                .allMatch(line -> line.matches("ITEM \\S+ \\[[15] b; \\d+ s]"))
                .anyMatch(line -> line.matches("ITEM caf\u00e9 \\[5 b; [1-9]\\d+ s]"));
        assertThat(lists[1].split("\r\n")).hasSize(3);
    }

    @Test
    void aKeyIsListedAsInAUrl() {
        OneThreadCluster cluster = OneThreadCluster.running(17, options -> options.nodes = 1);
        TextClient client = cluster.client(1);
        assertThat(client.ask(TextClient.set("a%\u00e9~/", 0, "v"))).isEqualTo("STORED");
        String heard = cluster.askRaw(1, "lru_crawler metadump hash\r\nversion\r\n", "0.0.1\r\n");
        assertThat(heard.replaceAll("cas=\\d+", "cas=N"))
                .isEqualTo("OK\r\nkey=a%25%E9~%2F exp=-1 la=0 cas=N fetch=no cls=1 size=102 flags=0 \nEND\r\n"
                        + "VERSION 0.0.1\r\n");
    }
}
