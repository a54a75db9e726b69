package io.ringleader.lab.faults.jepsen;

import io.ringleader.config.CommandOrder;
import io.ringleader.config.ReadPolicy;
import io.ringleader.lab.common.Await.NotReadyError;
import io.ringleader.lab.faults.jepsen.Finding.Validity;
import io.ringleader.lab.faults.jepsen.Journal.FaultSpan;
import io.ringleader.lab.faults.jepsen.Nemesis.Attack;
import io.ringleader.lab.faults.namespaces.Fault;
import io.ringleader.lab.faults.namespaces.NamespaceCluster;
import io.ringleader.lab.faults.namespaces.NamespaceNode;
import io.ringleader.lab.faults.namespaces.Proxies;
import io.ringleader.lab.faults.namespaces.UnavailableException;
import io.ringleader.lab.linearizability.History;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs one workload under one nemesis, on a new cluster. Clients work while faults happen one after another. Then the
 * run repairs all faults, reads all keys at every node, and checks all answers. The results go into a directory. Used
 * once, by one thread.
 */
final class JepsenRun {
    private static final Duration AFTERWARDS = Duration.ofSeconds(2);
    private static final Duration FINAL_READS = Duration.ofSeconds(30);

    private static final Map<String, Object> SETTINGS =
            Map.of("timeouts.command_timeout_millis", 2_000, "limits.memory_bytes", 128 << 20);

    /**
     * @param time the duration of the attacks
     * @param proxies how many proxies the clients use; 0 if they use the nodes
     * @param changedClasses classes that replace those of the jar in every node
     * @param mutant the name of the mutant among these classes; empty if there is none
     */
    record Plan(
            String workload,
            Workload work,
            Nemesis nemesis,
            Duration time,
            Duration checkLimit,
            long seed,
            ReadPolicy.Mode reads,
            int proxies,
            CommandOrder order,
            Optional<Path> changedClasses,
            String mutant) {}

    /** @param directory the directory with the results */
    record Result(Plan plan, Path directory, List<Finding> findings, Journal.Counts counts, int faults) {
        Validity validity() {
            return Finding.all(findings);
        }

        /** The names of the checks that are not valid. */
        String complaints() {
            return String.join(
                    ", ",
                    findings.stream()
                            .filter(each -> each.validity() != Validity.VALID)
                            .map(Finding::name)
                            .toList());
        }
    }

    private final Plan plan;
    private final Path directory;
    private final Random random;
    private final Journal journal = new Journal();
    private final ClusterCheck clusterCheck = new ClusterCheck();
    private final Proxies proxies = new Proxies();
    private final Progress progress;
    /** Null until the cluster is ready. */
    private ClientLoad clients;
    /** For each node, the partitions of which it had a replica when all replicas were last in place. */
    private Map<Integer, Set<Integer>> placement = Map.of();
    /** The number of replicas that have left their node since the beginning. */
    private long movedReplicas;
    /** How many reads the last process of each node has answered by a read lease. */
    private long localReads;

    JepsenRun(Plan plan, Path directory, Progress progress) {
        this.plan = plan;
        this.directory = directory;
        this.progress = progress;
        random = new Random(plan.seed());
    }

    /** @throws UnavailableException if this machine or user cannot do it */
    Result run() throws IOException, InterruptedException {
        RunFiles files;
        Nemesis nemesis = plan.nemesis();
        try (NamespaceCluster cluster =
                new NamespaceCluster(nemesis.nodes(), settings(), nemesis.features(), plan.changedClasses())) {
            files = new RunFiles(directory);
            try (proxies) {
                startAndWork(cluster);
            } catch (UnavailableException e) {
                throw e;
            } catch (IOException | AssertionError e) {
                clusterCheck.endedBy(e);
            } finally {
                if (clients != null) {
                    clients.stop();
                }
                files.copyLogs(cluster);
            }
        }
        return judge(files);
    }

    private void startAndWork(NamespaceCluster cluster) throws IOException, InterruptedException {
        try {
            cluster.useOrder(plan.order());
            cluster.startAll();
            cluster.awaitReady();
            placement = cluster.placement();
            proxies.start(plan.proxies(), cluster, directory);
            journal.begin();
            work(cluster);
        } catch (NotReadyError e) {
            clusterCheck.endedBy(e);
            checkAlive(cluster); // a crash must not pass for a slow start
            proxies.requireAlive();
        }
    }

    /** The number of threads is random, because the result must not depend on which loops share a thread. */
    private Map<String, Object> settings() {
        Map<String, Object> settings = new TreeMap<>(SETTINGS);
        settings.put("cluster.partitions", plan.nemesis().plan().partitions());
        settings.put("cluster.replicas", plan.nemesis().replicas());
        settings.put("cluster.reads", '"' + plan.reads().word() + '"');
        settings.put("cluster.allow_proxies", plan.proxies() > 0);
        settings.put("limits.loop_threads", 1 + random.nextInt(3));
        settings.put("limits.socket_threads", 1 + random.nextInt(2));
        return settings;
    }

    private void work(NamespaceCluster cluster) throws IOException, InterruptedException {
        clients = new ClientLoad(
                plan.work(),
                journal,
                cluster.nodes().stream().map(proxies::addressFor).toList(),
                Client.PATIENCE,
                plan.seed());
        clients.start();
        attack(cluster);
        cluster.healAll();
        pause(AFTERWARDS);
        clients.stop();
        checkAlive(cluster);
        cluster.awaitReady();
        proxies.awaitReady();
        checkRing(cluster);
        for (NamespaceNode node : cluster.nodes()) {
            localReads += Long.parseLong(node.stats("").get("reads_local"));
        }
        FinalReads reads = new FinalReads(journal, FINAL_READS);
        for (NamespaceNode node : cluster.nodes()) {
            List<String> unread = node.isAlive()
                    ? reads.readAll(
                            node, clients.clients() + node.id(), plan.work().keys())
                    : List.of();
            if (!unread.isEmpty()) {
                clusterCheck.problem("when all was healed, " + node + " could not read " + unread);
            } else if (node.isAlive()) {
                clients.verifyAt(proxies.addressFor(node));
            }
        }
    }

    /** Call this method only while all faults are healed. */
    private void checkAlive(NamespaceCluster cluster) {
        for (NamespaceNode node : cluster.nodes()) {
            if (!node.isAlive()) {
                clusterCheck.problem(node + " ended by itself; see its log");
            }
        }
    }

    /** Checks that all nodes use the ring that was put into force last. */
    private void checkRing(NamespaceCluster cluster) throws IOException {
        for (NamespaceNode node : cluster.nodes()) {
            long version = Long.parseLong(node.stats("").get("ring_version"));
            if (version != cluster.ringVersion()) {
                clusterCheck.problem("when all was healed, " + node + " went by ring " + version + " instead of "
                        + cluster.ringVersion());
            }
        }
    }

    private void attack(NamespaceCluster cluster) throws IOException {
        long endNanos = journal.nanos() + plan.time().toNanos();
        while (journal.nanos() < endNanos || plan.nemesis().plan().isUnfinished(cluster)) {
            pause(Nemesis.calm(random));
            Attack attack = plan.nemesis().plan().next(cluster, random);
            if (attack.faults().isEmpty()) {
                pause(Nemesis.hold(random));
                continue;
            }
            long fromNanos = journal.nanos();
            String description = attack.description() + proxies.harmSometimes(random);
            progress.attack(description);
            for (Fault fault : attack.faults()) {
                cluster.inject(fault);
                if (fault instanceof Fault.Emptied emptied) {
                    movedReplicas += placement.get(emptied.node()).size(); // the node gets new copies of them
                }
            }
            if (!attack.brief()) {
                pause(attack.hold().apply(random));
            }
            cluster.healAll();
            proxies.heal();
            if (attack.repartitions()) {
                proxies.awaitRing(cluster.ringVersion());
            }
            if (attack.moves()) {
                awaitInPlace(cluster);
            }
            long toNanos = journal.nanos();
            try {
                if (attack.brief() || attack.killsMost(plan.nemesis().nodes())) {
                    // nodes take seconds to start, and killing them again before they serve would test nothing
                    cluster.awaitReady();
                }
            } finally {
                // the checks of expiry must know the fault even if the run ends here
                journal.fault(new FaultSpan(attack.kind(), description, fromNanos, toNanos, journal.nanos()));
            }
            progress.attack("");
        }
    }

    private void awaitInPlace(NamespaceCluster cluster) throws IOException {
        cluster.awaitInPlace();
        Map<Integer, Set<Integer>> next = cluster.placement();
        placement.forEach((node, partitions) -> movedReplicas += partitions.stream()
                .filter(each -> !next.get(node).contains(each))
                .count());
        placement = next;
    }

    private void pause(Duration time) {
        long endNanos = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0; left = endNanos - System.nanoTime()) {
            LockSupport.parkNanos(Math.min(left, Progress.INTERVAL_NANOS));
            progress.show(journal);
        }
    }

    private Result judge(RunFiles files) throws IOException, InterruptedException {
        progress.attack("checking");
        progress.show(journal);
        History history = journal.history();
        LinearizableCheck linearizable =
                new LinearizableCheck(plan.work().toleranceMillis(), journal.faults(), plan.checkLimit());
        List<Finding> findings = new ArrayList<>();
        findings.add(clusterCheck.excusedIfNotReady(StatsCheck.check(history, journal.functions())));
        findings.add(linearizable.check(history));
        if (clients != null) {
            findings.addAll(clients.ofCertainKeys(history));
        }
        findings.add(clusterCheck.excusedIfNotReady(nemesis()));
        findings.add(clusterCheck.check(localReads, journal.strangeAnswers()));
        Result result = new Result(
                plan, directory, findings, journal.counts(), journal.faults().size());
        files.write(result, journal, history, linearizable);
        return result;
    }

    private Finding nemesis() {
        List<FaultSpan> faults = journal.faults();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("faults", (long) faults.size());
        Map<String, Object> kinds = new LinkedHashMap<>();
        faults.forEach(span -> kinds.merge(span.nemesis(), 1L, (one, other) -> (Long) one + (Long) other));
        details.put("kinds", kinds);
        details.put("moved-replicas", movedReplicas);
        details.put("unavailable", Nemeses.UNAVAILABLE);
        boolean asIntended = plan.nemesis().name().equals(Nemeses.NONE) || !faults.isEmpty();
        if (plan.nemesis().name().equals(Membership.NAME) && movedReplicas == 0) {
            return new Finding(
                    "nemesis", Validity.INVALID, details); // no replica has moved, so the run has tested nothing
        }
        return new Finding("nemesis", asIntended ? Validity.VALID : Validity.UNKNOWN, details);
    }
}
