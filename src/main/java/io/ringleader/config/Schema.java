package io.ringleader.config;

import io.ringleader.ring.Ring;
import java.util.List;
import java.util.Map;

/** The tables and keys of a configuration file, with the range and the default of each setting that is a number. */
final class Schema {
    private static final long KIB = 1L << 10;
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;

    private static final long DAY_MILLIS = 86_400_000;

    private static final long ANY_MAX = 1L << 50;

    /** A whole number. {@code fallback} is its default. */
    record Number(String table, String name, long fallback, long min, long max) {
        String key() {
            return table + "." + name;
        }
    }

    static final Number PARTITIONS =
            new Number("cluster", "partitions", ClusterConfig.DEFAULT_PARTITIONS, 1, Ring.MAX_PARTITIONS);
    static final Number REPLICAS = new Number("cluster", "replicas", 3, 1, 15);

    static final Number RING_VERSION = new Number("ring", "version", 1, 1, ANY_MAX);
    /** The default 0 means that the file describes no move. */
    static final Number MOVES_FROM = new Number("ring", "moves_from", 0, 1, ANY_MAX);

    static final Number VIRTUAL_NODES = new Number("ring", "virtual_nodes", 128, 1, Ring.MAX_VIRTUAL_NODES);
    static final double LOAD_FACTOR = 1.1;
    static final double LOAD_FACTOR_MIN = 1.0;
    static final double LOAD_FACTOR_MAX = 10.0;

    static final Number HEARTBEAT = timeout("heartbeat_millis", 50);
    static final Number ELECTION_MIN = timeout("election_timeout_min_millis", 500);
    static final Number ELECTION_MAX = timeout("election_timeout_max_millis", 1_000);
    static final Number COMMAND = timeout("command_timeout_millis", 5_000);
    static final Number STOP = timeout("stop_millis", 3_000);

    static final Number CLIENT_IDLE = new Number("timeouts", "client_idle_millis", 0, 0, 30 * DAY_MILLIS);
    static final Number TRASH = new Number("timeouts", "trash_millis", DAY_MILLIS, 0, 30 * DAY_MILLIS);

    static final Number CLOCK_DRIFT = new Number("timeouts", "clock_drift_max_percent", 10, 0, 1_000);

    /** The default 0 means that {@link HeapLimits} chooses as much as the heap has room for. */
    static final Number MEMORY = limit("memory_bytes", 0, MIB, ANY_MAX);

    static final Number ITEM_MAX = limit("item_max_bytes", MIB, KIB, 256 * MIB);
    static final Number MAX_CONNECTIONS = limit("max_connections", 10_000, 1, 1_000_000);
    static final Number CLIENT_BUFFERS_MAX = limit("client_buffers_max_bytes", 256 * MIB, 0, ANY_MAX);
    static final Number UNCOMMITTED_MAX = limit("uncommitted_max_bytes", 256 * MIB, 0, ANY_MAX);
    /** The same limit as {@link #UNCOMMITTED_MAX}, under the name that it had in commit 6e06ac9. */
    static final Number UNCOMMITTED_NODE_MAX = limit("uncommitted_node_max_bytes", 256 * MIB, 0, ANY_MAX);

    static final Number SNAPSHOT_LOG = limit("snapshot_log_bytes", 4 * MIB, 4 * KIB, GIB);
    /** The default 0 means that {@link HeapLimits} chooses as much as the partitions need. */
    static final Number WAL_MAX = limit("wal_max_bytes", 0, MIB, ANY_MAX);

    static final Number LOOP_THREADS = limit("loop_threads", 0, 0, 3);
    static final Number SOCKET_THREADS = limit("socket_threads", 0, 0, 16);

    static final Number NODE_ID = new Number("node", "id", 0, 1, Ring.MAX_NODE_ID);

    static final Map<String, List<String>> KEYS = Map.of(
            "cluster",
                    List.of(
                            "name",
                            "partitions",
                            "replicas",
                            "peer_secret",
                            "previous_peer_secret",
                            "allow_unauthenticated_peers",
                            "auth_file",
                            "reads",
                            "allow_shutdown_command",
                            "refused_set_removes",
                            "plain_version",
                            "refuse_flush_all",
                            "flush_only_caches"),
            "cache", List.of("prefixes", "keep"),
            "ring", List.of("version", "virtual_nodes", "load_factor", "placement", "moves_from"),
            "timeouts", names(HEARTBEAT, ELECTION_MIN, ELECTION_MAX, COMMAND, STOP, CLIENT_IDLE, TRASH, CLOCK_DRIFT),
            "limits",
                    names(
                            MEMORY,
                            ITEM_MAX,
                            MAX_CONNECTIONS,
                            CLIENT_BUFFERS_MAX,
                            UNCOMMITTED_MAX,
                            SNAPSHOT_LOG,
                            WAL_MAX,
                            LOOP_THREADS,
                            SOCKET_THREADS,
                            UNCOMMITTED_NODE_MAX),
            "node",
                    List.of(
                            "id",
                            "client",
                            "peer",
                            "data",
                            "client_listen",
                            "peer_listen",
                            "client_socket",
                            "client_socket_mode",
                            "http",
                            "zone",
                            "leads"));

    /**
     * Settings of commit 6e06ac9 that this release ignores. The text behind each setting says what replaces it, see
     * {@link Limits#of}.
     */
    static final Map<String, String> DERIVED = Map.ofEntries(
            Map.entry("limits.connection_output_max_bytes", "item_max_bytes decides it"),
            Map.entry("limits.batch_max_bytes", "item_max_bytes decides it"),
            Map.entry("limits.result_max_bytes", "item_max_bytes decides it"),
            Map.entry("limits.append_max_bytes", "item_max_bytes decides it"),
            Map.entry("limits.inflight_max_bytes", "item_max_bytes decides it"),
            Map.entry("limits.frame_max_bytes", "item_max_bytes decides it"),
            Map.entry("limits.peer_backlog_max_bytes", "item_max_bytes and client_buffers_max_bytes decide it"),
            Map.entry("limits.client_queue_max_bytes", "client_buffers_max_bytes decides it"),
            Map.entry("limits.log_retain_bytes", "snapshot_log_bytes decides it"),
            Map.entry("limits.wal_segment_bytes", "wal_max_bytes decides it"),
            Map.entry("limits.inflight_max_entries", "it is always " + Limits.INFLIGHT_MESSAGES),
            Map.entry("limits.snapshot_chunk_bytes", "it is always " + Limits.SNAPSHOT_CHUNK_BYTES));

    private Schema() {}

    private static Number timeout(String name, long fallbackMillis) {
        return new Number("timeouts", name, fallbackMillis, 1, 600_000);
    }

    private static Number limit(String name, long fallback, long min, long max) {
        return new Number("limits", name, fallback, min, max);
    }

    private static List<String> names(Number... numbers) {
        return List.of(numbers).stream().map(Number::name).toList();
    }
}
