package io.ringleader.lab.faults.namespaces;

import io.ringleader.lab.common.Children;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** The proxies of one run, and their faults. A run may have no proxies. */
public final class Proxies implements AutoCloseable {
    private final List<BridgeProxy> all = new ArrayList<>();

    /** The proxy that is killed or paused now; null if there is none. */
    private BridgeProxy harmed;

    public void start(int count, NamespaceCluster cluster, Path logs) throws IOException {
        for (int number = 1; number <= count; number++) {
            BridgeProxy proxy = cluster.newProxy(number, logs.resolve("proxy" + number + ".log"));
            proxy.start();
            all.add(proxy);
        }
        awaitReady();
    }

    /** Returns the address for the clients that would otherwise use this node. */
    public InetSocketAddress addressFor(NamespaceNode node) {
        return all.isEmpty()
                ? node.clientAddress()
                : all.get(node.id() % all.size()).address();
    }

    /** In half of the calls, kills or pauses a proxy. Returns an addition to the description of the attack. */
    public String harmSometimes(Random random) throws IOException {
        if (all.isEmpty() || random.nextBoolean()) {
            return "";
        }
        harmed = all.get(random.nextInt(all.size()));
        harmed.requireAlive();
        if (random.nextBoolean()) {
            Children.kill(harmed.process());
            return ", " + harmed + " is killed";
        }
        Children.pause(harmed.process());
        return ", " + harmed + " is paused";
    }

    public void heal() throws IOException {
        if (harmed != null && harmed.process().isAlive()) {
            Children.resume(harmed.process());
        } else if (harmed != null) {
            harmed.start();
        }
        harmed = null;
    }

    /** Called after a repartition. Each proxy must enter this ring, or end because of the repartition. */
    public void awaitRing(int version) {
        all.forEach(proxy -> proxy.awaitRing(version));
    }

    public void awaitReady() {
        all.forEach(BridgeProxy::awaitReady);
    }

    /** Fails if a proxy has ended by itself. */
    public void requireAlive() {
        all.stream().filter(proxy -> !proxy.equals(harmed)).forEach(BridgeProxy::requireAlive);
    }

    /** Kills all proxies before it checks their logs, because a check may fail. */
    @Override
    public void close() {
        all.forEach(proxy -> proxy.process().destroyForcibly());
        all.forEach(proxy -> Children.awaitExit(proxy.process()));
    }
}
