package io.ringleader.process;

import io.ringleader.net.tcp.NetStats;
import java.lang.management.ManagementFactory;
import java.util.SortedMap;
import java.util.TreeMap;

/** Statistics about this process, under the names that memcached gives them in {@code stats}. */
final class ProcessFacts {
    private ProcessFacts() {}

    /** Returns a new map. The first call loads libraries, which needs file descriptors. */
    static SortedMap<String, String> read(NetStats net) {
        long uptimeMillis = ManagementFactory.getRuntimeMXBean().getUptime();
        SortedMap<String, String> facts = new TreeMap<>();
        facts.put("pid", Long.toString(ProcessHandle.current().pid()));
        facts.put("uptime", Long.toString(uptimeMillis / 1000));
        facts.put("time", Long.toString(System.currentTimeMillis() / 1000));
        facts.put("version", Version.forClients());
        facts.put("commit", Version.commit());
        facts.put("pointer_size", System.getProperty("sun.arch.data.model", "64"));
        facts.put(
                "threads", Integer.toString(ManagementFactory.getThreadMXBean().getThreadCount()));
        ProcessTimes times = ProcessTimes.read();
        facts.put("rusage_user", times.userSeconds());
        facts.put("rusage_system", times.systemSeconds());
        facts.put("curr_connections", Integer.toString(net.connectionsCurrent()));
        facts.put("total_connections", Long.toString(net.connectionsTotal()));
        facts.put("rejected_connections", Long.toString(net.connectionsRejected()));
        facts.put("listen_disabled_num", Long.toString(net.acceptPauses()));
        facts.put("conn_yields", Long.toString(net.readsCutShort()));
        facts.put("bytes_read", Long.toString(net.bytesIn()));
        facts.put("bytes_written", Long.toString(net.bytesOut()));
        return facts;
    }
}
