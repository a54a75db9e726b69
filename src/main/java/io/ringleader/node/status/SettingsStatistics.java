package io.ringleader.node.status;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.HostPort;
import io.ringleader.config.Listening;
import io.ringleader.config.NodeConfig;
import io.ringleader.config.Schema;
import io.ringleader.config.Setting;
import io.ringleader.gateway.SettingsInForce;
import io.ringleader.gateway.session.WatchEventSender;
import io.ringleader.memcached.MemcachedNames;
import io.ringleader.memcached.StatsWriter;
import io.ringleader.net.peer.ClusterVersion;
import io.ringleader.store.command.CachePrefixes;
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
 * @param process the statistics about the process
 */
record SettingsStatistics(
        ClusterConfig config,
        int replicas,
        long memoryBytes,
        NodeConfig self,
        long clusterId,
        int clusterVersion,
        long processId,
        SettingsInForce inForce,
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
        values.put("evictions", inForce.cached().isEmpty() ? "off" : "on");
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
        values.put("flush_enabled", yesNo(!inForce.get(Schema.REFUSE_FLUSH_ALL)));
        long idleMillis = config.get(Schema.CLIENT_IDLE);
        values.put("idle_timeout", Math.ceilDiv(idleMillis, 1_000));
        values.put("watcher_logbuf_size", WatchEventSender.OUTPUT_MAX_BYTES);
    }

    private void cluster(Map<String, Object> values) {
        values.put("cluster_name", config.name());
        values.put("cluster_id", Long.toHexString(clusterId));
        values.put("cluster_version", clusterVersion);
        values.put("protocol_version", ClusterVersion.NEWEST);
        values.put("node_id", self.id());
        values.put("process_id", Long.toHexString(processId));
        values.put("partitions", config.partitions());
        values.put("partition_keys", yesNo(config.get(Schema.PARTITION_KEYS)));
        values.put("replicas", replicas);
        values.put("item_heap_bytes", config.limits().itemHeapBytes());
        values.put(
                "cache_prefixes", CachePrefixes.quoted(inForce.cached().texts()).replace(" ", ""));
        values.put(
                "cache_keep", CachePrefixes.quoted(inForce.cached().keptTexts()).replace(" ", ""));
        for (Setting<?> setting : Schema.ALL) {
            if (setting.scope() == Setting.Scope.CLUSTER && !setting.table().equals("cache")) {
                values.put(setting.name(), text(inForce.get(setting)));
            } else if (setting.scope() == Setting.Scope.NODE) {
                boolean isLimit = setting.table().equals("limits");
                values.put(
                        setting.name(), text((isLimit ? config.limits().settings() : config.settings()).get(setting)));
            }
        }
        values.put("release", process.get("version").replaceFirst(".*-", ""));
        values.put("commit", process.getOrDefault("commit", "unknown"));
    }

    private static String text(Object value) {
        return value instanceof Boolean flag ? yesNo(flag) : value.toString();
    }

    private static String yesNo(boolean value) {
        return value ? "yes" : "no";
    }
}
