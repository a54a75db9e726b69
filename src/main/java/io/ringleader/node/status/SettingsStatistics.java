package io.ringleader.node.status;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.HostPort;
import io.ringleader.config.Listening;
import io.ringleader.config.NodeConfig;
import io.ringleader.memcached.StatsWriter;
import io.ringleader.node.session.Watchers;
import io.ringleader.store.CachePrefixes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Answers {@code stats settings}: first with memcached's settings, under memcached's names, and then with the settings
 * that only Ringleader has.
 *
 * @param replicas how many replicas each partition has, according to the ring in force
 * @param memoryBytes the current limit for the memory of all items of this node together
 * @param cached the prefixes on which all nodes agree
 * @param process the statistics about the process
 */
record SettingsStatistics(
        ClusterConfig config,
        int replicas,
        long memoryBytes,
        NodeConfig self,
        CachePrefixes cached,
        boolean login,
        boolean shutdownAllowed,
        Map<String, String> process) {
    byte[] of(StatsWriter writer) {
        Map<String, Object> values = new LinkedHashMap<>();
        memcached(values);
        cluster(values);
        return MemcachedNames.SETTINGS.reply(values, writer);
    }

    private void memcached(Map<String, Object> values) {
        values.put("maxbytes", memoryBytes);
        values.put("maxconns", config.limits().maxConnections());
        List<HostPort> addresses = self.listening().clients();
        values.put("tcpport", addresses.isEmpty() ? 0 : addresses.get(0).port());
        values.put("evictions", cached.isEmpty() ? "off" : "on");
        values.put("num_threads", process.getOrDefault("threads", "1"));
        values.put(
                "inter",
                addresses.isEmpty()
                        ? "NULL"
                        : addresses.stream().map(HostPort::host).collect(Collectors.joining(",")));
        Optional<Listening.LocalSocket> socket = self.listening().socket();
        values.put("domain_socket", socket.map(unix -> unix.path().toString()).orElse("NULL"));
        values.put("umask", socket.map(Listening.LocalSocket::modeText).orElse("700"));
        values.put("shutdown_command", yesNo(shutdownAllowed));
        values.put("auth_enabled_sasl", yesNo(login));
        values.put("auth_enabled_ascii", yesNo(login));
        values.put("item_size_max", config.limits().itemMaxBytes());
        values.put("flush_enabled", yesNo(!config.clientAccess().refuseFlushAll()));
        long idleMillis = config.clientAccess().idleMillis();
        values.put("idle_timeout", (idleMillis + 999) / 1_000);
        values.put("watcher_logbuf_size", Watchers.OUTPUT_MAX_BYTES);
    }

    private void cluster(Map<String, Object> values) {
        values.put("cluster_name", config.name());
        values.put("node_id", self.id());
        values.put("partitions", config.partitions());
        values.put("memory_bytes", config.limits().memoryBytes());
        values.put("item_heap_bytes", config.limits().itemHeapBytes());
        values.put("replicas", replicas);
        values.put("refused_set_removes", yesNo(config.clientAccess().refusedSetRemoves()));
        values.put("reads", config.reads().mode().word());
        values.put("cache_prefixes", CachePrefixes.quoted(cached.texts()).replace(" ", ""));
        values.put("cache_keep", CachePrefixes.quoted(cached.keptTexts()).replace(" ", ""));
        values.put("flush_only_caches", yesNo(config.cache().flushesOnlyCaches()));
        values.put("heartbeat_millis", config.timeouts().heartbeatMillis());
        values.put("election_timeout_min_millis", config.timeouts().electionTimeoutMinMillis());
        values.put("election_timeout_max_millis", config.timeouts().electionTimeoutMaxMillis());
        values.put("command_timeout_millis", config.timeouts().commandTimeoutMillis());
        values.put("stop_millis", config.timeouts().stopMillis());
        values.put("trash_millis", config.timeouts().trashMillis());
        values.put("release", process.get("version").replaceFirst(".*-", ""));
        values.put("commit", process.getOrDefault("commit", "unknown"));
    }

    private static String yesNo(boolean value) {
        return value ? "yes" : "no";
    }
}
