package io.ringleader.lab.compare;

import io.ringleader.lab.common.Relays;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Makes processes on one machine seem to be in different availability zones, with the disks of a cloud. A relay delays all
 * bytes in both directions, and strace delays each sync. Both work for any program, and need no root.
 */
final class Delays {
    /** The port of a relay is this much higher than the port of its server. */
    private static final int PORT_SHIFT = 2_000;

    private final long delayNanos;
    private final long syncNanos;
    /** One for each server, in the order of the calls of {@link #fromAfar}. */
    private final List<Relays> relays = new ArrayList<>();

    /** @param delayNanos of each link, each way */
    Delays(long delayNanos, long syncNanos) {
        this.delayNanos = delayNanos;
        this.syncNanos = syncNanos;
    }

    static Delays none() {
        return new Delays(0, 0);
    }

    static void requireStrace(String rows) throws IOException {
        if (Candidate.output("strace", "-V") == null) {
            throw new IOException("The rows of " + rows + " need strace, which delays the syncs. Please install it.");
        }
    }

    /** Gives the delayed links another delay, while their connections stay open. */
    void changeLinks(long nanos) {
        relays.forEach(relay -> relay.delayBy(nanos));
    }

    /** Like {@link #changeLinks}, for the connections to one server. The first server has the index 0. */
    void changeLink(int index, long nanos) {
        relays.get(index).delayBy(nanos);
    }

    /** Returns a command that runs this command as the same process, but with delayed syncs. */
    List<String> withSlowSyncs(List<String> command) {
        // strace stops a thread at every system call until the thread makes a traced call. So two calls are traced that
        // the threads of C, Java and Go make at their start.
        String strace =
                "strace -D -f --seccomp-bpf -qq -o /dev/null -e trace=fsync,fdatasync,set_robust_list,sigaltstack"
                        + " -e inject=fsync,fdatasync:delay_exit=" + syncNanos / 1_000;
        return syncNanos == 0
                ? command
                : Stream.concat(Stream.of(strace.split(" ")), command.stream()).toList();
    }

    /** Returns the address at which other zones reach the server. */
    InetSocketAddress fromAfar(InetSocketAddress server) throws IOException {
        if (delayNanos == 0) {
            return server;
        }
        Relays relay = new Relays();
        relay.delayBy(delayNanos);
        relays.add(relay);
        return relay.add(new InetSocketAddress(server.getAddress(), server.getPort() + PORT_SHIFT), server);
    }

    /** Refuses connections to the address that was added last, as the host of a dead process does. */
    void refuseLast() throws IOException {
        relays.getLast().refuseLast();
    }

    /** Accepts no more connections. Open connections end when their servers end. */
    void closeLinks() {
        relays.forEach(Relays::close);
        relays.clear();
    }
}
