package io.ringleader.memcached;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The names in memcached's replies to {@code stats}, in memcached's order. Monitoring tools fail if a name is missing,
 * so a node reports all of them. A name for which the node has no value describes a part that only memcached has, such
 * as its lists for evictions. Such a name has the value after its {@code =}, or 0.
 *
 * <p>The value after {@code =} also replaces a 0, because clients divide by numbers that are never 0 in memcached.
 */
public enum MemcachedNames {
    GENERAL("", """
            pid uptime=1 time version libevent pointer_size rusage_user rusage_system max_connections
            curr_connections total_connections rejected_connections connection_structures=1
            response_obj_oom response_obj_count response_obj_bytes read_buf_count read_buf_bytes
            read_buf_bytes_free read_buf_oom reserved_fds cmd_get cmd_set cmd_flush cmd_touch cmd_meta
            get_hits get_misses get_expired get_flushed delete_misses delete_hits incr_misses incr_hits
            decr_misses decr_hits cas_misses cas_hits cas_badval touch_hits touch_misses store_too_large
            store_no_memory auth_cmds auth_errors idle_kicks bytes_read bytes_written limit_maxbytes=1
            accepting_conns listen_disabled_num time_in_listen_disabled_us threads=1 conn_yields
            hash_power_level=1 hash_bytes=1 hash_is_expanding slab_reassign_rescues
            slab_reassign_chunk_rescues slab_reassign_evictions_nomem slab_reassign_inline_reclaim
            slab_reassign_busy_items slab_reassign_busy_deletes slab_reassign_running slabs_moved
            lru_crawler_running lru_crawler_starts lru_maintainer_juggles malloc_fails
            log_worker_dropped log_worker_written log_watcher_skipped log_watcher_sent log_watchers
            unexpected_napi_ids round_robin_fallback bytes curr_items total_items slab_global_page_pool
            expired_unfetched evicted_unfetched evicted_active evictions reclaimed crawler_reclaimed
            crawler_items_checked lrutail_reflocked moves_to_cold moves_to_warm moves_within_lru
            direct_reclaims lru_bumps_dropped"""),
    ITEMS("items:1:", """
            number number_hot number_warm number_cold age_hot age_warm age mem_requested evicted
            evicted_nonzero evicted_time outofmemory tailrepairs reclaimed expired_unfetched
            evicted_unfetched evicted_active crawler_reclaimed crawler_items_checked lrutail_reflocked
            moves_to_cold moves_to_warm moves_within_lru direct_reclaims hits_to_hot hits_to_warm
            hits_to_cold hits_to_temp"""),
    SETTINGS("", """
            maxbytes=1 maxconns tcpport udpport inter verbosity oldest evictions domain_socket umask
            shutdown_command growth_factor=1.00 chunk_size=1 num_threads=1 num_threads_per_udp
            stat_key_prefix=: detail_enabled=no reqs_per_event cas_enabled=yes tcp_backlog
            binding_protocol=auto-negotiate auth_enabled_sasl auth_enabled_ascii item_size_max
            maxconns_fast=yes hashpower_init slab_reassign=no slab_automove slab_automove_ratio=0.00
            slab_automove_window slab_chunk_max=1 lru_crawler=no lru_crawler_sleep lru_crawler_tocrawl
            tail_repair_time flush_enabled dump_enabled=yes hash_algorithm=NULL lru_maintainer_thread=no
            lru_segmented=no hot_lru_pct warm_lru_pct hot_max_factor=0.00 warm_max_factor=0.00
            temp_lru=no temporary_ttl idle_timeout watcher_logbuf_size worker_logbuf_size
            read_buf_mem_limit track_sizes=yes inline_ascii_response=no num_napi_ids=(null)
            memory_file=(null) client_flags_size=4""");

    private final String prefix;
    private final String names;

    MemcachedNames(String prefix, String names) {
        this.prefix = prefix;
        this.names = names;
    }

    /** Returns the reply with these values. Values whose names memcached lacks come last. */
    public byte[] reply(Map<String, ?> values, StatsWriter writer) {
        Map<String, Object> all = new LinkedHashMap<>();
        for (String entry : names.split("\\s+", -1)) {
            String[] nameAndValue = entry.split("=", -1);
            all.put(nameAndValue[0], nameAndValue.length > 1 ? nameAndValue[1] : "0");
        }
        values.forEach((name, value) ->
                all.merge(name, value, (usual, own) -> own.toString().equals("0") ? usual : own));
        StatsLines lines = new StatsLines(writer);
        all.forEach((name, value) -> lines.stat(prefix + name, value.toString()));
        return lines.end();
    }
}
