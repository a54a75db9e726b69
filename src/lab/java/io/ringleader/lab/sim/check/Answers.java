package io.ringleader.lab.sim.check;

import io.ringleader.config.Limits;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.SimulationFailure;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.fault.Fault;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.lab.sim.fault.Trouble;
import io.ringleader.node.replica.RaftTimes;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Judges every answer that any client gets, whatever its workload. An error is accepted only if the manual allows it in
 * the present situation, and each answer must come in time. The workloads check the contents of the answers.
 */
public final class Answers {
    private static final String ERROR = "SERVER_ERROR ";
    private static final Pattern UNAVAILABLE = Pattern.compile("(not applied|not read|outcome unknown)[:,].*");
    /** These commands wait for disks or for each other, so the command timeout does not apply. */
    private static final Pattern UNTIMED =
            Pattern.compile("stats (digests|cachedump|sizes)|lru_crawler|backup|watch|$");

    private static final Pattern SILENT = Pattern.compile(" (noreply|q)\r\n");
    private static final Pattern TRANSACTION = Pattern.compile("append ringleader:transaction|commit");

    /** A trouble is a reason for errors until this long after its end. */
    private static final long UNREST_MILLIS = 10_000;
    /** A command timeout of this length is enough for several elections in a row. */
    private static final long GENEROUS_MILLIS = 4_000;

    private static final long HEALTHY_WAIT_MAX_MILLIS = 1_000;
    /** In a healthy cluster, each command without an answer may delay the next answer by one commit. */
    private static final long COMMIT_MILLIS = 10;

    private static final long SLACK_MILLIS = 300;

    /**
     * What the plan of a run allows.
     *
     * @param keepsUp whether the nodes are fast enough for their clients. Otherwise they may be busy without any fault
     * @param mayFill whether the clients can fill the memory
     * @param valueMaxBytes the largest value that a client reads by a get of several keys
     */
    public record Load(boolean keepsUp, boolean mayFill, long valueMaxBytes) {}

    /** @param silent how many commands without an answer come directly before this command */
    private record Asked(String command, int silent) {}

    private final Scene scene;
    private final SimCluster cluster;
    private final Load load;
    private final Predicate<String> isSmall;
    private final IntConsumer onCommand;
    private final Refusals refusals;
    private long acknowledged;
    /** These nodes must serve all partitions whatever troubles last, see {@link Progress}. */
    private Set<Integer> promised = Set.of();

    private long promisedMillis;

    /**
     * @param isSmall whether the run has drawn a small value for the size with this name
     * @param onCommand learns the node to which a client has just sent a command
     */
    public Answers(Scene scene, Load load, Predicate<String> isSmall, IntConsumer onCommand) {
        this.isSmall = isSmall;
        this.scene = scene;
        this.cluster = scene.cluster();
        this.load = load;
        this.onCommand = onCommand;
        refusals = new Refusals(cluster);
    }

    /** Returns the number of commands that were answered without an error. */
    public long acknowledged() {
        return acknowledged;
    }

    /** From now on, the troubles that last are no reason for errors at these nodes. */
    public void promise(Set<Integer> nodes) {
        promised = nodes;
        promisedMillis = cluster.nowMillis();
    }

    /** Returns the judge of one connection to the node. */
    public TextClient.Listener at(int node) {
        return new Judge(node);
    }

    /** Returns the troubles that may concern a command that was sent to the node at this time. */
    private List<Trouble> reasons(int node, long sentMillis) {
        List<Trouble> reasons = scene.harmSince(sentMillis - UNREST_MILLIS);
        boolean isPromised = promised.contains(node) && sentMillis > promisedMillis;
        return reasons.stream()
                .filter(trouble -> !isPromised || trouble.beganMillis >= promisedMillis)
                .toList();
    }

    private boolean mustServe(int node, long sentMillis) {
        if (!load.keepsUp || !cluster.ring().nodeIds().contains(node)) {
            return false;
        }
        List<Trouble> reasons = reasons(node, sentMillis);
        return reasons.isEmpty()
                || (reasons.stream().allMatch(each -> each.hit == reasons.get(0).hit)
                        && reasons.get(0).is(Fault.Trait.MASKED)
                        && reasons.get(0).hit.node() != node
                        && scene.harm().stream().allMatch(reasons::contains)
                        && cluster.ring().version() == 1
                        && cluster.config().replicas() >= 3
                        && cluster.options().commandTimeoutMillis >= GENEROUS_MILLIS);
    }

    /** A node answers a larger get in parts. */
    private long wholeGetBytes() {
        Limits limits = cluster.config().limits();
        return Math.min(
                limits.connectionOutputMaxBytes() / 4,
                limits.budgets().answers().reserveBytes() / 2);
    }

    /** With read leases, a new leader waits for failed voters, and commands may not wait this long for a lock. */
    private boolean mayAwaitHolder() {
        long holderMillis = RaftTimes.of(cluster.config()).holderWaitNanos() / 1_000_000;
        return !scene.harm().isEmpty() && 2 * holderMillis > cluster.options().commandTimeoutMillis / 2;
    }

    private final class Judge implements TextClient.Listener {
        private final int node;
        private final ArrayDeque<Asked> waiting = new ArrayDeque<>();
        private int silent;
        private boolean hasBegunTransaction;
        /** A node closes the connection if a command without an answer fails, and after some errors. */
        private boolean mayBeClosed = cluster.options().clientAccess.idleMillis() > 0;

        private boolean isTimed = true;
        private long sentMillis;

        Judge(int node) {
            this.node = node;
        }

        @Override
        public void sent(String text, boolean isAnswered) {
            silent += (int) SILENT.matcher(text).results().count();
            mayBeClosed |= silent > 0;
            hasBegunTransaction |= text.startsWith("begin");
            sentMillis = waiting.isEmpty() ? cluster.nowMillis() : sentMillis;
            if (isAnswered) {
                waiting.add(new Asked(text, silent));
                silent = 0;
            }
            onCommand.accept(node);
        }

        @Override
        public void stoppedReading() {
            isTimed = false;
            mayBeClosed = true;
        }

        @Override
        public void answered(String answer, long waitedMillis) {
            judge(waiting.poll(), answer, waitedMillis);
        }

        @Override
        public void answered(String command, int silentBefore, String answer, long waitedMillis) {
            judge(new Asked(command, silentBefore), answer, waitedMillis);
        }

        @Override
        public void lost() {
            if (!waiting.isEmpty() && !mayBeClosed && mustServe(node, sentMillis)) {
                throw failure("A connection is closed without a reason", waiting.peek(), TextClient.LOST);
            }
        }

        private void judge(Asked asked, String answer, long waitedMillis) {
            long askedMillis = cluster.nowMillis() - waitedMillis;
            refusals.look();
            int lastLine = answer.startsWith("VA ") ? 0 : answer.lastIndexOf('\n') + 1;
            if (!answer.startsWith(ERROR, lastLine)) {
                acknowledged++;
            } else if (!asked.command.startsWith("backup")) {
                mayBeClosed = true;
                String error = answer.substring(lastLine + ERROR.length());
                if (!isAllowed(asked.command, error, askedMillis)) {
                    throw failure("An error has no reason", asked, error);
                }
            }
            // Transactions that wait for each other's memory give up only after a fifth of the timeout.
            long memoryMillis = cluster.options().smallHeapBytes > 0 ? cluster.options().commandTimeoutMillis / 5 : 0;
            if (waitedMillis >= HEALTHY_WAIT_MAX_MILLIS + memoryMillis + asked.silent * COMMIT_MILLIS
                    && isTimed
                    && isLate(asked, answer, askedMillis, waitedMillis)) {
                throw failure(
                        "An answer is late", asked, answer.substring(lastLine) + " after " + waitedMillis + " ms");
            }
        }

        /** These are the errors of docs/compatibility.md and docs/transactions.md. */
        private boolean isAllowed(String command, String error, long askedMillis) {
            Limits limits = cluster.config().limits();
            if (error.startsWith("out of memory")) {
                return load.mayFill && refusals.isJustified(command, scene.harmSince(askedMillis - UNREST_MILLIS));
            } else if (error.startsWith("ended early: this node has no memory")) {
                return load.mayFill && limits.itemHeapBytes() > 0; // old versions get only what the items leave free
            } else if (error.contains("too large")) {
                // Other commands than set can make a large value from small parts.
                return command.length() > limits.itemMaxBytes() || hasBegunTransaction || !command.startsWith("set ");
            } else if (error.contains("other clients take all memory") && hasBegunTransaction && load.mayFill) {
                return true; // open transactions that wait for each other's memory must give up
            } else if ((error.endsWith("too many transactions are open") && isSmall.test("transactions that are open"))
                    || (error.contains("too many transactions are under way")
                            && isSmall.test("transactions that are unfinished"))) {
                return true;
            } else if (error.endsWith("other transactions hold its keys") && scene.mayBeHeld.getAsBoolean()) {
                return true;
            } else if (error.endsWith("cannot end holds the key") && mayAwaitHolder()) {
                return true;
            } else if (error.startsWith("not read: a transaction has changed a key")) {
                return command.chars().filter(each -> each == ' ').count() * load.valueMaxBytes > wholeGetBytes();
            }
            boolean isKnown = UNAVAILABLE.matcher(error).matches()
                    || error.equals("busy, too many transactions are open")
                    || error.equals("too many open connections")
                    || error.startsWith("this node serves nothing now")
                    || (error.equals("this node is stopping") && command.startsWith("version"));
            return isKnown && !mustServe(node, askedMillis);
        }

        /**
         * A command may take two command timeouts. So may each part of a large get, and each key of a gat or of a get
         * in a transaction. A silent command before it adds one timeout.
         */
        private boolean isLate(Asked asked, String answer, long askedMillis, long waitedMillis) {
            boolean isHeld = TRANSACTION.matcher(asked.command).lookingAt() && scene.mayBeHeld.getAsBoolean();
            if (UNTIMED.matcher(asked.command).lookingAt()) {
                return false;
            } else if (load.keepsUp
                    && !isHeld
                    && scene.harmSince(askedMillis - UNREST_MILLIS).isEmpty()) {
                return true;
            }
            boolean isByKey =
                    asked.command.startsWith("gat") || (hasBegunTransaction && asked.command.startsWith("get"));
            int commands =
                    isByKey ? asked.command.trim().split(" ").length - (asked.command.startsWith("gat") ? 2 : 1) : 1;
            return waitedMillis
                            > (2 * Math.max(1 + answer.length() / wholeGetBytes(), commands) + asked.silent)
                                    * (cluster.options().commandTimeoutMillis + SLACK_MILLIS)
                    && scene.harmSince(askedMillis - UNREST_MILLIS).stream()
                            .noneMatch(each ->
                                    each.is(Fault.Trait.LATE) && (each.nodes.isEmpty() || each.nodes.contains(node)));
        }

        private SimulationFailure failure(String check, Asked asked, String answer) {
            return cluster.failure(check + ": node " + node + " answers \"" + brief(answer) + "\" to \""
                    + brief(asked.command) + "\". Recent troubles: " + scene.harmSince(sentMillis - UNREST_MILLIS));
        }
    }

    private static String brief(String text) {
        String line = text.substring(0, Math.min(1_000, text.length())).replaceAll("(.)\\1{9,}", "$1...");
        return line.substring(0, Math.min(200, line.length())).replaceAll("[^ -~]+", " ");
    }
}
