package io.ringleader.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ringleader.store.command.BatchRules;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Part;
import io.ringleader.store.command.ResultReader;
import io.ringleader.store.command.TransactionCommands;
import io.ringleader.store.command.TransactionId;
import io.ringleader.store.command.Vote;
import io.ringleader.store.execute.StoreCounters;
import io.ringleader.store.item.Items;
import io.ringleader.store.transaction.Ballot;
import io.ringleader.store.transaction.Ballot.Outcome;
import io.ringleader.store.transaction.LastChanges;
import io.ringleader.store.transaction.TransactionRecord;
import io.ringleader.store.transaction.TransactionSnapshot;
import io.ringleader.store.transaction.Transactions;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/**
 * Visits every state that one transaction can reach, with the real records of its participants. A coordinator carries
 * out the transaction, and other nodes, the settlers, also try to end it. Messages may be applied late, and answers may
 * come late or never. At any moment, the coordinator and all settlers except one may stop for good. A participant may have a
 * <em>rival</em>, which holds the key at first and ends at any moment. Then the transaction waits there, and its notice may get lost.
 */
final class TransactionStates {
    /** The state of the last command from an actor to a participant. */
    private enum Talk {
        IDLE,
        /** The command is not applied yet. */
        SENT,
        /** The command is applied, and its answer is on the way. */
        APPLIED
    }

    private static final TransactionId ID = Participant.id(1);
    private static final TransactionId RIVAL = Participant.id(2);
    private static final int COORDINATOR = 0;
    private static final long TIME = StoreDriver.START_MILLIS;
    private static final byte[] KEY = {'k'};

    /** The coordinator, or another node that settles the transaction. It talks to all participants. */
    private static final class Actor implements Cloneable {
        boolean stopped;
        /** The outcome that the actor tells the participants. It is OPEN while the actor still asks for votes. */
        Outcome told = Outcome.OPEN;

        boolean forgets;
        Talk[] talks;
        byte[] ops;
        byte[] answers;
        byte[] votes;
        /** A PREPARE that may still be applied, although the coordinator does not wait for its answer any more. */
        boolean[] latePrepare;

        Actor(int participants) {
            talks = new Talk[participants];
            Arrays.fill(talks, Talk.IDLE);
            ops = new byte[participants];
            answers = new byte[participants];
            votes = new byte[participants];
            latePrepare = new boolean[participants];
        }

        Actor copy() {
            Actor copy = new Actor(talks.length);
            copy.stopped = stopped;
            copy.told = told;
            copy.forgets = forgets;
            copy.talks = talks.clone();
            copy.ops = ops.clone();
            copy.answers = answers.clone();
            copy.votes = votes.clone();
            copy.latePrepare = latePrepare.clone();
            return copy;
        }

        Outcome outcome() {
            Ballot ballot = new Ballot(votes.length);
            for (int i = 0; i < votes.length; i++) {
                ballot.vote(i, votes[i] == Vote.WAITING ? 0 : votes[i]);
            }
            return ballot.outcome();
        }

        void send(int participant, byte op) {
            talks[participant] = Talk.SENT;
            ops[participant] = op;
        }

        /** Stops the actor. Its commands may still arrive, but their answers do not matter. */
        void stop() {
            stopped = true;
            told = Outcome.OPEN;
            Arrays.fill(votes, (byte) 0);
            for (int i = 0; i < talks.length; i++) {
                talks[i] = talks[i] == Talk.SENT ? Talk.SENT : Talk.IDLE;
            }
        }

        void writeTo(ByteWriter out, int participant) {
            out.putByte(talks[participant].ordinal() << 1 | (latePrepare[participant] ? 1 : 0));
            out.putByte(talks[participant] == Talk.IDLE ? 0 : ops[participant]);
            out.putByte(talks[participant] == Talk.APPLIED ? answers[participant] : 0);
            out.putByte(votes[participant]);
        }
    }

    private static final class State {
        byte[][] records;
        boolean[] written;
        /** As bits: the participants whose rival has not ended. */
        int rivals;
        /** As bits: the participants that have sent the vote YES in a notice. */
        int notices;

        Actor[] actors;
        /** The answer to the client. */
        Outcome answered = Outcome.OPEN;

        State copy() {
            State copy = new State();
            copy.records = records.clone();
            copy.written = written.clone();
            copy.actors = actors.clone();
            copy.rivals = rivals;
            copy.notices = notices;
            copy.answered = answered;
            return copy;
        }

        Actor change(int actor) {
            actors[actor] = actors[actor].copy();
            return actors[actor];
        }

        /**
         * Returns a text that identifies the state. States that differ only in the order of the participants have the
         * same text.
         */
        String key(int refusing) {
            String[] each = new String[records.length];
            ByteWriter out = new ByteWriter();
            for (int i = 0; i < records.length; i++) {
                out.clear();
                out.putBytes(records[i], 0, records[i].length);
                out.putByte((written[i] ? 1 : 0) | (refusing >> i & 1) << 1 | (notices >> i & 1) << 2);
                for (Actor actor : actors) {
                    actor.writeTo(out, i);
                }
                each[i] = new String(out.array(), 0, out.length(), ISO_8859_1);
            }
            Arrays.sort(each);
            StringBuilder key = new StringBuilder(String.join("", each));
            for (Actor actor : actors) {
                key.append((char) (actor.told.ordinal() << 2 | (actor.stopped ? 1 : 0) | (actor.forgets ? 2 : 0)));
            }
            return key.append((char) answered.ordinal()).toString();
        }
    }

    private final int participants;
    private final int settlers;
    /** The participants that refuse the PREPARE, as bits. */
    private final int refusing;

    private final Items items = new Items(0, 1, TIME, 0, 0);
    private final StoreCounters counters = new StoreCounters();
    private final Set<String> seen = new HashSet<>();
    private final ArrayDeque<State> open = new ArrayDeque<>();

    TransactionStates(int participants, int settlers, int refusing) {
        this.participants = participants;
        this.settlers = settlers;
        this.refusing = refusing;
    }

    /** Visits all states, and returns their number. Fails if one of them is illegal. */
    int visitAll() {
        return visitAll(0);
    }

    /** @param rivals the participants that have a rival, as bits */
    int visitAll(int rivals) {
        State first = new State();
        first.records = new byte[participants][0];
        first.written = new boolean[participants];
        first.actors = new Actor[1 + settlers];
        for (int i = 0; i < first.actors.length; i++) {
            first.actors[i] = new Actor(participants);
            for (int p = 0; p < participants; p++) {
                first.actors[i].send(p, i == COORDINATOR ? Op.PREPARE : Op.SETTLE);
            }
        }
        first.rivals = rivals;
        for (int p = 0; p < participants; p++) {
            if ((rivals >> p & 1) == 1) {
                apply(first, p, Op.PREPARE, RIVAL);
            }
        }
        add(first);
        while (!open.isEmpty()) {
            State state = open.poll();
            boolean goesOn = stepInQueues(state);
            for (int actor = 0; actor < state.actors.length; actor++) {
                goesOn |= step(state, actor);
            }
            if (!goesOn) {
                requireEnd(state);
            }
        }
        return seen.size();
    }

    private boolean add(State state) {
        if (seen.add(state.key(refusing))) {
            requireLegal(state);
            open.add(state);
        }
        return true;
    }

    // ---- possible steps

    private boolean stepInQueues(State state) {
        Actor coordinator = state.actors[COORDINATOR];
        for (int p = 0; p < participants; p++) {
            if ((state.rivals >> p & 1) == 1) {
                State next = state.copy();
                next.rivals &= ~(1 << p);
                apply(next, p, Op.ABORT, RIVAL);
                add(next);
            }
            if ((state.notices >> p & 1) == 1 && coordinator.votes[p] == Vote.WAITING) {
                State next = state.copy();
                next.change(COORDINATOR).votes[p] = Vote.YES;
                conclude(next, COORDINATOR);
                add(next);
            }
        }
        return state.rivals != 0;
    }

    private boolean step(State state, int number) {
        Actor actor = state.actors[number];
        boolean goesOn = false;
        for (int p = 0; p < participants; p++) {
            if (actor.latePrepare[p]) {
                State next = state.copy();
                next.change(number).latePrepare[p] = false;
                apply(next, p, Op.PREPARE);
                add(next);
            }
            if (actor.talks[p] == Talk.SENT) {
                State next = state.copy();
                Actor changed = next.change(number);
                changed.latePrepare[p] = false; // the number of the PREPARE is too low now
                changed.answers[p] = apply(next, p, actor.ops[p]);
                boolean heeded = !actor.stopped && actor.told == Outcome.OPEN;
                changed.talks[p] = heeded ? Talk.APPLIED : Talk.IDLE;
                if (!heeded && !actor.stopped) {
                    forget(next, number); // its next command may come at any later time
                }
                goesOn = add(next);
            }
            if (actor.talks[p] == Talk.APPLIED && !actor.stopped) {
                State next = state.copy();
                Actor changed = next.change(number);
                changed.talks[p] = Talk.IDLE;
                changed.votes[p] = actor.answers[p];
                conclude(next, number);
                goesOn = add(next);
            }
        }
        if (!actor.stopped) {
            withdraw(state, number);
        }
        return goesOn;
    }

    /**
     * Visits the steps without a message: the coordinator stops waiting for an answer, or an actor stops for good. Only
     * the last settler never stops.
     */
    private void withdraw(State state, int number) {
        Actor actor = state.actors[number];
        if (number < settlers) {
            State next = state.copy();
            next.change(number).stop();
            add(next);
        }
        if (number != COORDINATOR || actor.told != Outcome.OPEN) {
            return;
        }
        for (int p = 0; p < participants; p++) {
            boolean agreed =
                    actor.talks[p] == Talk.IDLE && (actor.votes[p] == Vote.YES || actor.votes[p] == Vote.WAITING);
            boolean silent = actor.talks[p] == Talk.SENT && actor.ops[p] == Op.PREPARE;
            if (agreed || silent) {
                State next = state.copy();
                Actor changed = next.change(number);
                changed.latePrepare[p] = silent;
                changed.votes[p] = 0;
                changed.send(p, Op.WITHDRAW);
                add(next);
            }
        }
    }

    /** Tells all participants the outcome as soon as it follows from the votes. */
    private void conclude(State state, int number) {
        Actor actor = state.actors[number];
        Outcome outcome = actor.outcome();
        if (actor.told != Outcome.OPEN || outcome == Outcome.OPEN) {
            return;
        }
        if (number == COORDINATOR) {
            state.answered = outcome;
        }
        boolean allIdle = Arrays.stream(actor.talks).allMatch(talk -> talk == Talk.IDLE);
        if (!allIdle) {
            return; // an actor sends each participant only one command at a time
        }
        actor.told = outcome;
        Arrays.fill(actor.votes, (byte) 0);
        for (int p = 0; p < participants; p++) {
            actor.send(p, outcome == Outcome.COMMITTED ? Op.COMMIT : Op.ABORT);
        }
    }

    /**
     * Tells all participants to forget a committed transaction. This begins when all participants know the outcome, and
     * the client has its answer or the coordinator has stopped.
     */
    private void forget(State state, int number) {
        Actor actor = state.actors[number];
        boolean finished = actor.told == Outcome.COMMITTED
                && Arrays.stream(actor.talks).allMatch(talk -> talk == Talk.IDLE)
                && !actor.forgets;
        boolean answered = state.answered != Outcome.OPEN || state.actors[COORDINATOR].stopped;
        if (finished && answered) {
            actor.forgets = true;
            for (int p = 0; p < participants; p++) {
                actor.send(p, Op.FORGET);
            }
        }
    }

    private byte apply(State state, int participant, byte op) {
        return apply(state, participant, op, ID);
    }

    private byte apply(State state, int participant, byte op, TransactionId id) {
        items.removeKey(KEY, 0, KEY.length);
        Transactions transactions = new Transactions(participant, items, counters, new LastChanges(0));
        transactions.enter(1);
        transactions.begin(Long.MAX_VALUE / 2, 1_000, BatchRules.NEWEST);
        TransactionSnapshot.restore(state.records[participant], transactions);
        ByteWriter command = new ByteWriter();
        if (op == Op.PREPARE) {
            ByteWriter parts = new ByteWriter();
            Part part = new Part().begin(KEY, 0, KEY.length).store(0, 0, KEY, 0, KEY.length);
            ((refusing >> participant & 1) == 0 ? part : part.present()).writeTo(parts);
            TransactionCommands.prepare(command, id, 0, 1_000, new int[] {0, 1, 2}, id.number(), parts);
        } else if (op == Op.FORGET) {
            TransactionCommands.forget(command, ID, false);
        } else {
            TransactionCommands.about(command, op, id);
        }
        CommandReader reader = new CommandReader().reset(command.array(), 0, command.length());
        reader.next();
        ByteWriter results = new ByteWriter();
        transactions.execute(reader, results);
        transactions.serveQueue();
        if (transactions.notices().stream().anyMatch(notice -> notice.vote() == Vote.YES)) {
            state.notices |= 1 << participant;
        }
        ResultReader result = new ResultReader().reset(results.array(), 0, results.length());
        result.next();
        if (items.visible(KEY, 0, KEY.length) != null) {
            if (state.written[participant]) {
                throw new AssertionError("Written twice.");
            }
            state.written[participant] = true;
        }
        state.records[participant] = TransactionSnapshot.of(transactions);
        return result.vote();
    }

    // ---- legal states

    private void requireLegal(State state) {
        boolean anyWritten = false;
        boolean anyImpossible = false;
        for (int p = 0; p < participants; p++) {
            anyWritten |= state.written[p];
            anyImpossible |= !state.written[p] && !isPrepared(state.records[p]);
        }
        if (anyWritten && anyImpossible) {
            throw new AssertionError("Torn: one participant has written, and another neither has nor can.");
        }
        if (anyWritten && state.answered == Outcome.DEAD) {
            throw new AssertionError("The client was told that nothing was done.");
        }
        if (state.answered == Outcome.COMMITTED && anyImpossible) {
            throw new AssertionError("The client was told that all was done, and a participant cannot do it.");
        }
    }

    private void requireEnd(State state) {
        for (int p = 0; p < participants; p++) {
            if (isPrepared(state.records[p]) || isIn(TransactionRecord.State.WAITING, state.records[p])) {
                throw new AssertionError("In the end participant " + p + " still holds its keys, or waits for them.");
            }
        }
    }

    private boolean isPrepared(byte[] records) {
        return isIn(TransactionRecord.State.PREPARED, records);
    }

    private static boolean isIn(TransactionRecord.State wanted, byte[] records) {
        // the state follows the id of the first record
        return records.length > 0
                && TransactionId.read(records, Integer.BYTES).equals(ID)
                && records[Integer.BYTES + TransactionId.BYTES] == wanted.ordinal();
    }
}
