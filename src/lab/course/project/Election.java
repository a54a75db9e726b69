import io.ringleader.lab.project.*;
import io.ringleader.lab.project.Rules.*;
import io.ringleader.raft.Role;
import java.util.*;

/** Terms, timeouts and votes. Its methods reach the other class as node.replication. */
class Election {
    private final Server server;
    private final Node node;

    Election(Server server, Node node) {
        this.server = server;
        this.node = node;
    }

    /** Called every 10 ms, in every role. */
    void tick() {
        // TODO
    }

    VoteReply onRequestVote(RequestVote request) {
        throw new UnsupportedOperationException("Write onRequestVote.");
    }

    /** Server "from" has answered a request of this server, perhaps a request of an earlier term. */
    void onVoteReply(int from, RequestVote request, VoteReply reply) {
        // TODO
    }
}
