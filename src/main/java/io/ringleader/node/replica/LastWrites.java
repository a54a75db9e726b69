package io.ringleader.node.replica;

import io.ringleader.raft.Durable;
import io.ringleader.raft.Entry;
import io.ringleader.raft.HardState;
import io.ringleader.raft.Message;

/** Remembers which writes of the {@link GroupCommit} have the newest term, vote and entry of a replica. Only assertions ask. */
final class LastWrites {
    private long term;
    private long termToken;
    private long voteTerm;
    private long voteToken;
    private long entryIndex;
    /** The term of the replica when it wrote the entry. In an earlier term, another entry may have had this index. */
    private long entryWrittenInTerm;

    private long entryToken;

    /** @param durableTerm the term with which the replica starts */
    LastWrites(long durableTerm) {
        term = durableTerm;
    }

    void onLogged(Durable record, long currentTerm, long token) {
        if (record instanceof Entry entry) {
            entryIndex = entry.index();
            entryWrittenInTerm = currentTerm;
            entryToken = token;
        } else if (record instanceof HardState state) {
            if (state.term() > term) {
                term = state.term();
                termToken = token;
            }
            if (state.term() > voteTerm && state.votedFor() != HardState.NOBODY) {
                voteTerm = state.term();
                voteToken = token;
            }
        }
    }

    /** Returns the write that has this term; 0 for an older term. */
    long tokenOfTerm(long someTerm) {
        return someTerm == term ? termToken : 0;
    }

    /** Returns the write that has the vote or the entry that the message promises; 0 if it promises nothing new. */
    long tokenOf(Message message) {
        if (message instanceof Message.AppendReply reply) {
            boolean hasEntry = reply.term() == entryWrittenInTerm && reply.matchIndex() >= entryIndex;
            return hasEntry ? entryToken : tokenOfTerm(reply.term());
        }
        boolean isVote =
                message instanceof Message.RequestVote || (message instanceof Message.VoteReply vote && vote.granted());
        return isVote && message.term() == voteTerm ? voteToken : 0;
    }
}
