package io.ringleader.lab.spec;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Entry;
import io.ringleader.raft.Message;
import io.ringleader.raft.Raft;
import java.util.ArrayList;
import java.util.List;

/** Compares a step of a real server with the specification: the state after the step, and the effects of the step. */
final class Comparison {
    private static final int WHOLE_LOG_EACH = 32;

    /** The effects of one step of a real server, such as records to write and messages to send. */
    record News(
            List<Durable> durables,
            List<Message> messages,
            List<Effects.Read> reads,
            List<Long> refusedReads,
            List<Effects.ChunkToSend> chunks,
            boolean removed) {
        @Override
        public String toString() {
            return "writes " + durables + ", says " + messages + (reads.isEmpty() ? "" : ", serves " + reads)
                    + (chunks.isEmpty() ? "" : ", sends " + chunks)
                    + (removed ? ", is to be deleted" : "");
        }
    }

    private Comparison() {}

    /**
     * Compares a step of the real server with the result of the actions. If they agree, returns the server of the
     * specification after the step. Otherwise returns the difference as {@link Outcome.Disabled}.
     */
    static Outcome compare(Raft raft, Server before, Outcome.Taken taken, News news) {
        String difference = differenceOfState(raft, before, taken.server());
        if (difference == null && news.removed() != taken.server().removed()) {
            difference = "it would " + (news.removed() ? "not " : "") + "be deleted";
        }
        if (difference == null) {
            difference = differenceOfWrites(taken.writes(), news.durables());
        }
        return difference != null ? Outcome.disabled(difference) : explainSaid(taken, news);
    }

    /** Returns the first difference between the two states, as text; null if there is none. */
    private static String differenceOfState(Raft raft, Server before, Server after) {
        if (raft.term() != after.currentTerm()) {
            return "the term would be " + after.currentTerm() + ", and is " + raft.term();
        } else if (raft.votedFor() != after.votedFor()) {
            return "the vote would be for " + after.votedFor() + ", and is for " + raft.votedFor();
        } else if (raft.role() != after.role()) {
            return "the role would be " + after.role() + ", and is " + raft.role();
        } else if (raft.leader() != after.leader()) {
            return "the leader would be " + after.leader() + ", and is " + raft.leader();
        } else if (raft.commitIndex() != after.commitIndex()) {
            return "the commit index would be " + after.commitIndex() + ", and is " + raft.commitIndex();
        } else if (!raft.snapshot().equals(after.snapshot())) {
            return "the snapshot would be " + after.snapshot() + ", and is " + raft.snapshot();
        } else if (!sameLog(raft, before.log(), after.log())) {
            return "the log would be " + after.log() + ", and is " + logOf(raft, Configuration.NONE);
        } else if (!raft.configuration().equals(after.configuration())) {
            return "the configuration would be " + after.configuration() + ", and is " + raft.configuration();
        }
        for (long voter : after.configuration().servers()) {
            if (raft.matchIndex(voter) != after.leading().matchIndex(voter)) {
                return "the match index of server " + voter + " would be "
                        + after.leading().matchIndex(voter) + ", and is " + raft.matchIndex(voter);
            }
        }
        return null;
    }

    /**
     * Compares the logs from their ends, down to the entries that this step has not changed. Those entries were
     * compared before, so only each {@link #WHOLE_LOG_EACH}th new entry causes a comparison of the whole log.
     */
    private static boolean sameLog(Raft raft, Log before, Log log) {
        long last = log.lastIndex();
        if (raft.lastIndex() != last || !raft.logBase().equals(log.base())) {
            return false;
        }
        boolean whole = log != before
                && (last < WHOLE_LOG_EACH || last / WHOLE_LOG_EACH != before.lastIndex() / WHOLE_LOG_EACH);
        for (long i = last; log.has(i); i--) {
            if (!raft.entry(i).equals(log.entry(i))) {
                return false;
            } else if (!whole && before.has(i) && before.entry(i).equals(log.entry(i))) {
                break;
            }
        }
        return true;
    }

    /**
     * Copies the log of a real server.
     *
     * @param voting the configuration at the last entry that the server has discarded
     */
    static Log logOf(Raft raft, Configuration voting) {
        List<Entry> entries = new ArrayList<>();
        for (long i = raft.logBase().index() + 1; i <= raft.lastIndex(); i++) {
            entries.add(raft.entry(i));
        }
        return Log.of(raft.logBase(), voting, entries);
    }

    private static String differenceOfWrites(List<Durable> expected, List<Durable> actual) {
        return expected.equals(actual) ? null : "it would write " + expected + ", and writes " + actual;
    }

    /**
     * Checks the messages that the real server has sent in this step. The server must send all messages that the
     * actions require, in their order. It may send other messages only if the specification has an action for them.
     * Also checks that the specification allows the reads that the server has served, and the chunks of snapshots that
     * it has sent.
     */
    private static Outcome explainSaid(Outcome.Taken taken, News news) {
        Server server = taken.server();
        int answered = 0;
        for (Message message : news.messages()) {
            if (answered < taken.sent().size() && MessageSet.same(taken.sent().get(answered), message)) {
                answered++;
                continue;
            }
            Action saying = Explanations.ofSending(message);
            Outcome said = saying.rule().apply(server);
            if (said instanceof Outcome.Disabled disabled) {
                return Outcome.disabled("it says " + message + ", but for " + saying.name() + ", " + disabled.why());
            }
            server = ((Outcome.Taken) said).server();
        }
        if (answered < taken.sent().size()) {
            return Outcome.disabled("it does not say " + taken.sent().get(answered));
        }
        for (Effects.Read read : news.reads()) {
            Outcome served =
                    Reading.serveRead(read.readId(), read.readIndex()).rule().apply(server);
            if (served instanceof Outcome.Disabled disabled) {
                return Outcome.disabled("it serves " + read + ", but " + disabled.why());
            }
            server = ((Outcome.Taken) served).server();
        }
        for (long readId : news.refusedReads()) {
            server = ((Outcome.Taken) Reading.refuseRead(readId).rule().apply(server)).server();
        }
        for (Effects.ChunkToSend chunk : news.chunks()) {
            Outcome sent = Snapshots.sendSnapshot(chunk.snapshot()).rule().apply(server);
            if (sent instanceof Outcome.Disabled disabled) {
                return Outcome.disabled("it sends " + chunk + ", but " + disabled.why());
            }
        }
        return new Outcome.Taken(server, taken.writes(), news.messages());
    }
}
