package io.ringleader.lab.project;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringleader.lab.project.Rules.AppendReply;
import io.ringleader.lab.project.Rules.Message;
import io.ringleader.lab.project.Rules.Request;
import io.ringleader.lab.project.Rules.RequestVote;
import io.ringleader.lab.project.Rules.VoteReply;
import io.ringleader.lab.spec.PropertyChecker;
import io.ringleader.lab.spec.SpecViolation;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.HardState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks each step with the properties of the specification. The properties assume some things that the actions of the
 * specification ensure, for example that only leaders create entries. This class checks these assumptions first.
 */
final class Safety {
    /** For each property, what a student should check. */
    private static final Map<String, String> ADVICE = Map.of(
            "Monotonic Terms", "Take the term of a message only if it is higher (§5.1).",
            "One Vote per Term", "A vote stays until the term changes (§5.2).",
            "Election Safety",
                    "A leader needs the votes of more than half of all servers, each counted once, and all of its"
                            + " current term. Its own vote must be in its votedFor, too (§5.2).",
            "Leader Append-Only", "A leader never deletes its entries (§5.3).",
            "Log Matching", "Accept entries only if the entry before them matches in index and term (§5.3).",
            "State Machine Safety", "Commit only entries that are known to match the leader's log (Figure 2).",
            "Commitment", "A follower commits no further than its leader (Figure 2).",
            "Durable Commitment",
                    "Count only what a follower has confirmed in this term. A server must save an entry before it"
                            + " counts, and keep it unless it conflicts (§5.3).",
            "Commitment by Own Term", "Figure 8 shows how another leader can overwrite such an entry (§5.4.2).",
            "Leader Completeness", "Vote only for a candidate whose log is at least as up-to-date (§5.4.1).");

    private record Placed(int index, Rules.Entry entry) {}

    private final PropertyChecker properties;
    private final Set<String> commandsToAppend = new HashSet<>();
    private final Set<Placed> created = new HashSet<>();

    Safety(int size) {
        properties = new PropertyChecker(size);
    }

    void proposed(String command) {
        commandsToAppend.add(command);
    }

    void crashed(int id) {
        properties.crash(id);
    }

    /** @param received the message that has caused the step, if any */
    void checkStep(int id, State before, State after, Optional<Packet> received) {
        if (before.isLeader() && after.isLeader() && after.term() > before.term()) {
            throw mistake(
                    id,
                    "leads term " + after.term()
                            + " without an election. A leader that sees a higher term becomes a follower (§5.1).");
        }
        int kept = after.commonIndex(before.log());
        if (received.flatMap(Packet::snapshot).isPresent()
                && kept == after.log().size()
                && kept < before.log().size()) {
            throw mistake(
                    id,
                    "gets a snapshot up to "
                            + received.get().snapshot().orElseThrow().index()
                            + ", and discards its entries after " + kept
                            + ", although none conflicts. It may have confirmed them. Keep a log that already has the"
                            + " snapshot's last entry, or a later snapshot (Figure 13).");
        }
        if (kept < before.commitIndex()) {
            throw mistake(
                    id,
                    "deletes its committed entry " + (kept + 1)
                            + ". Delete entries only if they conflict with a request of the current leader (§5.3).");
        }
        if (after.commitIndex() > after.log().size()) {
            throw mistake(
                    id,
                    "commits index " + after.commitIndex() + ", but its log ends at "
                            + after.log().size() + ". " + ADVICE.get("State Machine Safety"));
        }
        for (int index = kept + 1; index <= after.log().size(); index++) {
            checkOrigin(id, after, index);
        }
        try {
            properties.step(id, after.role(), convert(after.memory()), convert(after.disk()), after.commitIndex());
        } catch (SpecViolation e) {
            String cause = received.map(Safety::describe).orElse("");
            String unsaved = after.disk().votedFor() == after.memory().votedFor()
                            && after.disk().term() == after.term()
                    ? ""
                    : " It has not saved its term and vote.";
            throw mistake(id, describe(e, after) + "." + cause + unsaved + " " + ADVICE.getOrDefault(e.property(), ""));
        }
    }

    private static String describe(SpecViolation violation, State state) {
        // The specification prints each entry with its size, which means nothing to a student.
        String reason = violation.reason().replaceAll("(\\d+@\\d+)\\(\\d+ B\\)", "entry $1");
        // If a leader lacks votes, the name "Election Safety" would make the student look for a second leader.
        return reason.startsWith("it leads term ")
                ? reason.substring("it ".length())
                : "breaks \"" + violation.property() + "\" in term " + state.term() + ": " + reason;
    }

    private static String describe(Packet received) {
        return " It has just received the " + received.kind() + " of term "
                + received.message().term() + " from server " + received.from() + ".";
    }

    private void checkOrigin(int id, State state, int index) {
        Rules.Entry entry = state.log().get(index - 1);
        if (!created.add(new Placed(index, entry))) {
            return;
        }
        if (!state.isLeader() || entry.term() != state.term()) {
            throw mistake(
                    id,
                    "puts \"" + entry.command() + "\" at index " + index + ", but no leader of term " + entry.term()
                            + " has put it there. An entry keeps its index and its term in every log (§5.3).");
        }
        if (!entry.command().isEmpty() && !commandsToAppend.remove(entry.command())) {
            throw mistake(
                    id,
                    "appends \"" + entry.command()
                            + "\" more often than a client has sent it. A no-op has the command \"\".");
        }
    }

    /** Checks that a server which says yes is in the term of the request, and will remember that after a crash. */
    static void checkReply(int id, State state, int from, Request request, Message reply) {
        boolean votes = reply instanceof VoteReply vote && vote.voteGranted() && !((RequestVote) request).preVote();
        if (!votes && !(reply instanceof AppendReply append && append.success())) {
            return;
        }
        if (request.term() != state.term()) {
            throw mistake(
                    id,
                    "accepts a request of term " + request.term() + ", but is in term " + state.term()
                            + ". Refuse a lower term, and take over a higher term (§5.1).");
        }
        if (votes && state.memory().votedFor() != from) {
            throw mistake(
                    id,
                    "grants its vote to server " + from + ", but its votedFor is "
                            + state.memory().votedFor() + ". So it can vote twice in a term (§5.2).");
        }
        if (state.disk().term() != state.term() || (votes && state.disk().votedFor() != from)) {
            throw mistake(
                    id,
                    "says yes to server " + from + " before it has saved its " + (votes ? "vote" : "term")
                            + ". Call server.save() before responding (Figure 2).");
        }
    }

    private static Mistake mistake(int id, String text) {
        return new Mistake("Server " + id + " " + text);
    }

    private static PropertyChecker.Persistent convert(State.Persistent state) {
        List<Entry> log = new ArrayList<>();
        for (Rules.Entry entry : state.log()) {
            log.add(new Entry(
                    log.size() + 1L,
                    entry.term(),
                    EntryType.COMMANDS,
                    entry.command().getBytes(UTF_8)));
        }
        return new PropertyChecker.Persistent(new HardState(state.term(), state.votedFor()), log);
    }
}
