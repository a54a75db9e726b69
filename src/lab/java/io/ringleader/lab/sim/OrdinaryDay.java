package io.ringleader.lab.sim;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.lab.sim.check.Answers;
import io.ringleader.lab.sim.check.HeapWatch;
import io.ringleader.lab.sim.fault.Fault;
import io.ringleader.lab.sim.fault.Faults;
import io.ringleader.lab.sim.fault.ProxyFaults;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.lab.sim.workload.Caches;
import io.ringleader.lab.sim.workload.PipelinesBesideFault;
import io.ringleader.lab.sim.workload.PopularPages;
import io.ringleader.lab.sim.workload.Regulars;
import io.ringleader.ring.Ring;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A run with a legal file, real limits, and a load far below the capacity. First operators do their routine work, and
 * then one fault may happen. Only the servers that the fault hits, and partitions without a quorum, may give an error.
 */
record OrdinaryDay(Plan plan, Scene scene, Answers answers, Random random, Coverage coverage) {
    private static final long WAIT_MAX_MILLIS = 1_000;
    /** A fail-over with a split vote, and the end of the transactions of the failed node. */
    private static final long FAILOVER_MAX_MILLIS = 4_000;

    /** By docs/guarantees.md, a client rarely waits longer for a process that is killed or restarted. */
    private static final long PROXY_FAILOVER_MAX_MILLIS = 500;

    private static final List<Fault> KILLS = Stream.of("process killed", "restart", "stop in good order")
            .map(Faults::named)
            .toList();

    private static final long EVICTION_MAX_MILLIS = 3_000;
    /** After this time, preferred leaders have begun to take their partitions back. */
    static final long RETURN_MILLIS = 6_500;

    private static final int TRANSACTIONS = 200;
    private static final long REMEMBERED_MAX_BYTES = 16 << 10;

    /** The nodes that the fault of the day hits. */
    enum Victims {
        NOBODY,
        MINORITY,
        QUORUM
    }

    /**
     * On most days, the victims stay connected but are slow, because the other nodes find this hardest to notice. On most days
     * of proxies, the victim is killed or restarted, because the manual then promises the shortest wait.
     */
    static Fault drawFault(Random random, boolean isDayOfProxies) {
        if (isDayOfProxies && random.nextInt(3) > 0) {
            return KILLS.get(random.nextInt(KILLS.size()));
        }
        List<Fault> kinds = new ArrayList<>(Faults.with(Fault.Trait.MASKED));
        if (random.nextBoolean()) {
            kinds.removeIf(kind -> !kind.is(Fault.Trait.SLOW_FAILOVER));
        }
        return kinds.get(random.nextInt(kinds.size()));
    }

    private SimCluster cluster() {
        return scene.cluster();
    }

    /** Called before the clients start. */
    void begin() {
        answers.promise(withProxies(cluster().nodes()), WAIT_MAX_MILLIS);
        if (plan.cache.overfills()) {
            new PopularPages(cluster(), random).run();
            coverage.saw(Sight.POPULAR_PAGES_STAYED);
        }
    }

    /**
     * Called after the routine work.
     *
     * @param unload stops most clients, so that the remaining time is cheap to simulate
     * @param stopAll stops all clients, and waits for their answers
     */
    void strike(Runnable unload, Runnable stopAll) {
        scene.heal(trouble -> true);
        cluster().runMillis(WAIT_MAX_MILLIS); // the last order of a ring may be in flight
        cluster().awaitPlacement();
        Ring ring = cluster().ring().ring();
        if (plan.proxies.count() > 0 && random.nextBoolean()) {
            strikeProxy(ring.nodes());
        }
        List<Integer> victims = drawVictims(ring);
        List<Integer> others =
                ring.nodes().stream().filter(node -> !victims.contains(node)).toList();
        if (victims.isEmpty() || others.isEmpty()) {
            return;
        }
        List<Integer> healthy = IntStream.range(0, ring.partitions())
                .filter(partition -> 2
                                * ring.replicas(partition).stream()
                                        .filter(others::contains)
                                        .count()
                        > ring.replicas(partition).size())
                .boxed()
                .toList();
        boolean isMasked = healthy.size() == ring.partitions();
        boolean isQuiet = !isMasked && healthy.size() > 1 && plan.lasting == Plan.Lasting.NEVER;
        if (isQuiet) {
            stopAll.run();
            cluster().runMillis(WAIT_MAX_MILLIS);
        }
        // The other clients use all partitions, so only the regulars can be judged if a partition has no quorum.
        answers.promise(isMasked ? withProxies(others) : List.of(), FAILOVER_MAX_MILLIS);
        boolean isQuick = isQuickAtProxies(ring, victims);
        Regulars regulars = regulars(24, others, healthy, 2, isQuick);
        cluster().runMillis(random.nextInt(300));
        plan.faults.strikeForEver(plan.faultOfDay, victims);
        if (isQuick) {
            coverage.saw(Sight.KILL_MASKED_BY_PROXY);
        }
        coverage.saw(isMasked ? Sight.MINORITY_MASKED : Sight.QUORUM_LOST);
        if (plan.cache.overfills() && !healthy.isEmpty() && victims.stream().noneMatch(cluster()::isUp)) {
            storeLargePage(others.get(0), Draws.some(random, healthy, 1).get(0), isMasked);
        }
        cluster().runMillis(pick(random, 100, 1_200, 1_200));
        regulars.finish();
        unload.run();
        if (isQuiet) {
            requireNothingRemembered(others.get(0), healthy);
        }
        regulars = regulars(4, others, healthy, 4, isQuick);
        if (plan.faultOfDay.is(Fault.Trait.SLOW_FAILOVER) || (!plan.isShort && random.nextBoolean())) {
            cluster().runMillis(RETURN_MILLIS + FAILOVER_MAX_MILLIS); // a slow node must not get its leaderships back
        }
        if (isQuiet) {
            watchPipelines(withProxies(others).get(0), healthy);
        } else if (plan.lasting != Plan.Lasting.NEVER) {
            new HeapWatch(cluster()).requireNoGrowth(cluster()::runMillis);
        }
        scene.heal(trouble -> true);
        cluster().runMillis(RETURN_MILLIS);
        regulars.finish();
        if (isQuick && !withProxies(List.of()).isEmpty()) {
            stopAll.run();
            strikeRestarts(ring, healthy);
        }
    }

    private void watchPipelines(int gateway, List<Integer> healthy) {
        PipelinesBesideFault check = new PipelinesBesideFault(cluster(), random, gateway, healthy);
        if (plan.faultOfDay.name().equals("full disk")) {
            check.fillLog();
        }
        check.run(plan.faultOfDay.is(Fault.Trait.SLOW_FAILOVER));
    }

    /** Any node may be killed, so only proxies have clients. */
    private void strikeRestarts(Ring ring, List<Integer> partitions) {
        Regulars regulars = regulars(3, List.of(), partitions, 2, true);
        if (new Restarts(scene, ring, random).run()) {
            coverage.saw(Sight.KILL_IN_TRANSFER);
        }
        regulars.finish();
    }

    private boolean isQuickAtProxies(Ring ring, List<Integer> victims) {
        return plan.proxies.count() > 0
                && KILLS.contains(plan.faultOfDay)
                && victims.size() == 1
                && ring.replicas(0).size() >= 3
                && !plan.cluster.reads.reliesOnClocks()
                && !plan.cluster.changesReads;
    }

    /** Hits a proxy or one of its links. Other clients may have to wait until the transactions of this proxy have ended. */
    private void strikeProxy(List<Integer> nodes) {
        List<Fault> kinds = ProxyFaults.ALL.stream()
                .filter(kind -> kind != ProxyFaults.DELAYED && (nodes.size() > 1 || !kind.is(Fault.Trait.MASKED)))
                .toList();
        plan.faults.strikeForEver(
                Draws.some(random, kinds, 1).get(0), List.of(nodes.get(random.nextInt(nodes.size()))));
        answers.promise(withProxies(nodes), FAILOVER_MAX_MILLIS);
        cluster().runMillis(pick(random, 100, 1_200, 4_500));
        scene.heal(trouble -> true);
        cluster().proxies().awaitLinks();
    }

    /** Returns all healthy proxies and these nodes. No fault of a node excuses a proxy. */
    private List<Integer> withProxies(List<Integer> nodes) {
        Stream<Integer> healthy = cluster().proxies().all().stream()
                .filter(proxy -> scene.troublesOf(proxy, 0).stream().allMatch(each -> each.is(Fault.Trait.MASKED)));
        return Stream.concat(healthy, nodes.stream()).toList();
    }

    /** While a transaction waits for a quorum, the finished transactions of other partitions must take no memory. */
    private void requireNothingRemembered(int node, List<Integer> healthy) {
        List<Integer> lost = IntStream.range(0, cluster().config().partitions())
                .filter(partition -> !healthy.contains(partition))
                .boxed()
                .toList();
        TextClient waiting = cluster().client(node);
        waiting.send(transactionIn(lost), answer -> waiting.close());
        long beforeBytes = rememberedBytes();
        TextClient client = cluster().client(node);
        for (int i = 0; i < TRANSACTIONS; i++) {
            client.ask(transactionIn(healthy.subList(0, 2)));
        }
        client.close();
        long bytes = rememberedBytes() - beforeBytes;
        if (bytes > REMEMBERED_MAX_BYTES) {
            throw cluster()
                    .failure(
                            "Finished transactions take memory: " + TRANSACTIONS + " of them take " + bytes + " bytes");
        }
    }

    /** No client needs the keys of this transaction. */
    private String transactionIn(List<Integer> partitions) {
        return TextClient.transaction(partitions.stream()
                .map(partition -> "delete " + cluster().keyOf(partition, 0) + "\r\n")
                .collect(Collectors.joining()));
    }

    private long rememberedBytes() {
        return cluster().nodes().stream()
                .filter(cluster()::isUp)
                .flatMap(node -> cluster().heap(node).byField().entrySet().stream())
                .filter(field -> field.getKey().startsWith("Transaction"))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /** The page may need the room of partitions without a quorum. Then it is refused, but must not wait for them. */
    private void storeLargePage(int node, int partition, boolean mustFit) {
        String key = Stream.iterate(0, number -> number + 1)
                .map(number -> Caches.PREFIX + "large" + number)
                .filter(each -> cluster().partitionOf(each) == partition)
                .findFirst()
                .orElseThrow();
        TextClient client = cluster().clientHost().unjudgedClient(node);
        long sentMillis = cluster().nowMillis();
        long timeoutMillis = Math.max(EVICTION_MAX_MILLIS, cluster().options().commandTimeoutMillis);
        client.sendWithin(timeoutMillis, TextClient.set(key, 0, "7".repeat(1_000_000)), answer -> {
            client.close();
            long waitedMillis = cluster().nowMillis() - sentMillis;
            String what = "partition " + partition + " answers " + answer + " after " + waitedMillis + " ms";
            if (!answer.equals("STORED") && (mustFit || !answer.contains("out of memory"))) {
                throw cluster().failure(FailureKind.ofAnswer(answer), "A write gets no room: " + what);
            } else if (waitedMillis > EVICTION_MAX_MILLIS) {
                cluster().reportTiming("A write waits for room", what);
            }
        });
    }

    /** The leader of a partition is the first victim in most runs. */
    private List<Integer> drawVictims(Ring ring) {
        int partition = random.nextInt(ring.partitions());
        List<Integer> replicas = new ArrayList<>(Draws.some(random, ring.replicas(partition), Integer.MAX_VALUE));
        if (random.nextBoolean()) {
            replicas.sort(Comparator.comparing(node -> node != cluster().leaderOf(partition)));
        }
        int minority = (replicas.size() - 1) / 2;
        return replicas.subList(
                0,
                switch (plan.victims) {
                    case NOBODY -> 0;
                    case MINORITY -> minority;
                    case QUORUM -> minority + 1;
                });
    }

    private Regulars regulars(int count, List<Integer> nodes, List<Integer> partitions, int tempo, boolean isQuick) {
        List<Integer> servers = withProxies(nodes);
        Regulars regulars = new Regulars(
                cluster(),
                random,
                count + servers.size() - nodes.size(),
                servers,
                partitions,
                FAILOVER_MAX_MILLIS,
                false);
        if (isQuick) {
            regulars.promiseAtProxies(PROXY_FAILOVER_MAX_MILLIS);
        }
        regulars.start(tempo);
        return regulars;
    }
}
