package io.ringleader.net.tcp;

import io.ringleader.loop.Loop;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Looks up host names for one loop. Each address in flight has a thread of its own, because a look-up may block. Suppose
 * the name server does not answer for a machine that is gone: the node must still reach the other machines.
 */
final class HostNames {
    private final Loop loop;
    private final UnaryOperator<InetSocketAddress> blockingLookUp;

    /** The callers that wait for each address in flight. */
    private final Map<InetSocketAddress, List<Consumer<InetSocketAddress>>> waiting = new HashMap<>();

    HostNames(Loop loop) {
        this(loop, address -> new InetSocketAddress(address.getHostString(), address.getPort()));
    }

    HostNames(Loop loop, UnaryOperator<InetSocketAddress> blockingLookUp) {
        this.loop = loop;
        this.blockingLookUp = blockingLookUp;
    }

    /** Passes the result to {@code then} in a later task of the loop. It is unresolved if the name is unknown. */
    void resolve(InetSocketAddress address, Consumer<InetSocketAddress> then) {
        List<Consumer<InetSocketAddress>> callers = waiting.computeIfAbsent(address, first -> new ArrayList<>());
        callers.add(then);
        if (callers.size() == 1) {
            Thread thread = new Thread(() -> lookUp(address), "resolver of " + address.getHostString());
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void lookUp(InetSocketAddress address) {
        Runnable answer;
        try {
            InetSocketAddress resolved = blockingLookUp.apply(address);
            answer = () -> waiting.remove(address).forEach(caller -> caller.accept(resolved));
        } catch (RuntimeException | Error e) {
            answer = () -> {
                throw e; // ends the loop, because its callers would otherwise wait for ever
            };
        }
        loop.execute(answer);
    }
}
