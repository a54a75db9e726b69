package io.ringleader.lab.movejudge;

import static io.ringleader.lab.movejudge.Story.quote;

import io.ringleader.lab.movejudge.Story.OfGroup;
import io.ringleader.lab.movejudge.Story.OfServer;
import io.ringleader.lab.movejudge.Story.Step;
import io.ringleader.lab.project.Group;
import io.ringleader.lab.ringletjudge.Call;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One server from its start to its crash, with the student's applier and shards. The host stands between these two as
 * the applier's machine, so it notices a broken promise at once, long before a client sees the damage.
 */
final class Host implements Machine {
    private static final int ENTRIES_PER_SNAPSHOT_MAX = 20;

    /**
     * A reply, and where it comes from.
     *
     * @param index the last entry that the machine had applied when it replied
     * @param newest the last entry that any server of the group had applied when the command arrived
     */
    record Reply(String text, OfServer server, long index, long newest) {}

    private record Exchange(String command, String reply) {}

    final Backlog backlog = new Backlog();

    private final World world;
    private final Story story;
    private final OfServer server;
    private final CheckedRaft raft;
    private final MoveParts.ShardsCalls shards;
    private final MoveParts.ApplierCalls applier;
    private final Map<Exchange, Long> indexes = new HashMap<>();
    private final List<Future<?>> alarms = new ArrayList<>();
    private long applied;
    private int ledTerm;
    private boolean isUp = true;

    /** @param propose gets the commands of the alarms */
    Host(World world, OfServer server, Group group, Consumer<Call> propose) {
        this.world = world;
        this.server = server;
        story = world.story();
        raft = new CheckedRaft(group, server.id());
        shards = world.parts().shards(server.group(), Ledger.OWNERS, this::setAlarm, propose);
        applier = world.parts().applier(raft, this);
    }

    private Future<?> setAlarm(Duration delay, Runnable ring) {
        alarms.add(world.clock().after(delay, () -> ifUp(ring)));
        return alarms.getLast();
    }

    void crash() {
        isUp = false;
    }

    void ifUp(Runnable code) {
        if (isUp) {
            code.run();
        }
    }

    long applied() {
        return applied;
    }

    void tickApplier() {
        if (raft.isLeader() && raft.term() != ledTerm) {
            ledTerm = raft.term();
            story.tell(new OfGroup(server.group()), server + " leads term " + ledTerm);
        }
        callApplier(() -> server + " calls Applier.tick, and has applied entry " + applied, () -> {
            applier.tick().run();
            return null;
        });
        if (applied - raft.snapshotIndex() > ENTRIES_PER_SNAPSHOT_MAX) {
            throw story.failHere("The log of " + server + " grows: the server has applied entry " + applied
                    + ", but its snapshot ends at " + raft.snapshotIndex() + ".\n  Call raft.compact after at most "
                    + ENTRIES_PER_SNAPSHOT_MAX + " entries.");
        }
    }

    void tickShards(Groups groups) {
        story.during(server, () -> server + " calls Shards.tick", () -> {
            shards.tick().accept(groups);
            return null;
        });
    }

    /** Passes a command to the applier. The future fails if the applier's future fails. */
    CompletableFuture<Reply> submit(String command, boolean isRead) {
        long newest = world.ledger().newest(server.group());
        CompletableFuture<String> reply = callApplier(
                () -> server + " gets " + describe(command),
                () -> (isRead ? applier.read() : applier.write()).apply(command));
        if (reply == null) {
            throw story.failHere("Applier." + (isRead ? "read" : "write") + " returns null instead of a future.");
        }
        String proposal = raft.lastProposal();
        Step arrival = story.step(
                server,
                server + " gets " + describe(command)
                        + (proposal.isEmpty() ? "" : ", and proposes " + quote(proposal)));
        return reply.thenApply(text -> new Reply(text, server, requireOwn(command, text, arrival), newest));
    }

    private <T> T callApplier(Supplier<String> text, Supplier<T> call) {
        raft.beginCall();
        return story.during(server, text, call);
    }

    /** Returns the index at which the machine has given this reply to this command. */
    private long requireOwn(String command, String reply, Step arrival) {
        Long index = indexes.get(new Exchange(command, reply));
        if (index == null) {
            boolean isInLog = applied > raft.snapshotIndex() && applied <= raft.commitIndex();
            throw story.fail(
                    "The applier answers " + describe(command) + " with " + quote(String.valueOf(reply))
                            + ", which is not the machine's reply to that command.\n  Answer only with the reply to"
                            + " your own proposal. Other leaders propose, too, and a restart resets your fields.",
                    story.last(3, server, new OfGroup(server.group())),
                    arrival,
                    story.step(
                            server,
                            server + " answers after entry " + applied
                                    + (isInLog ? ": " + quote(raft.command((int) applied)) : "")));
        }
        return index;
    }

    @Override
    public String apply(long index, String command) {
        story.during(server, () -> applies(index, command), () -> {
            requireNext(index, command);
            return null;
        });
        return story.during(Commands.topicOf(command), () -> applies(index, command), () -> {
            String reply = world.ledger().apply(server, index, command, shards.machine(), () -> run(index, command));
            applied = index;
            indexes.put(new Exchange(command, reply), index);
            requireAlarm();
            return reply;
        });
    }

    private String applies(long index, String command) {
        return server + " applies entry " + index + ": " + describe(String.valueOf(command));
    }

    private void requireNext(long index, String command) {
        if (!world.ledger().wasSent(command)) {
            throw story.failHere("The machine gets a command that nobody has sent.\n  Skip no-ops, and pass on exactly"
                    + " the text that write or read has got.");
        }
        if (index <= applied || index > raft.commitIndex()) {
            throw story.failHere(
                    "The machine gets entry " + index + " after entry " + applied + ", and the commit index" + " is "
                            + raft.commitIndex() + ".\n  Apply each committed entry once, in the order of the log.");
        }
        long next = world.ledger().next(server.group(), applied).orElse(index);
        if (next < index) {
            throw story.failHere("The machine gets entry " + index + ", but lacks entry " + next + ".\n  "
                    + (next > raft.snapshotIndex()
                            ? "Apply each committed entry."
                            : "A snapshot up to " + raft.snapshotIndex()
                                    + " has replaced that entry. Load each snapshot"
                                    + " that is ahead of your machine, not only at the start."));
        }
    }

    private String run(long index, String command) {
        String reply = shards.machine().apply(index, command);
        if (reply == null) {
            throw story.failHere("Shards.apply returns null, but each command needs a reply.");
        }
        return reply;
    }

    /** Only the lock has a lifetime, so each alarm is the lock's alarm. */
    private void requireAlarm() {
        alarms.removeIf(Future::isDone);
        if (alarms.isEmpty()
                && Item.parse(world.ledger().probe(shards.machine(), Commands.LOCK))
                        .isPresent()) {
            throw story.failHere("After the last step, " + world.commands().key(Commands.LOCK) + " in partition "
                    + Commands.LOCK + " has a lifetime, but no alarm, so it never expires.\n  A shard cancels all its"
                    + " alarms when it loads items or is cleared. So each partition needs its own Alarms.");
        }
    }

    @Override
    public String read(String command) {
        String reply = shards.machine().read(command);
        indexes.put(new Exchange(command, reply), applied);
        return reply;
    }

    @Override
    public String save() {
        return shards.machine().save();
    }

    @Override
    public void load(String state) {
        String text = server + " loads the snapshot up to entry " + raft.snapshotIndex();
        story.during(server, () -> text, () -> {
            shards.machine().load(state);
            applied = raft.snapshotIndex();
            world.ledger().requireLoaded(server, applied, shards.machine());
            requireAlarm();
            return null;
        });
        story.tell(server, text);
    }

    private String describe(String command) {
        return world.commands().describe(command);
    }
}
