package io.ringleader.net.peer;

import io.ringleader.net.peer.Claim.State;
import io.ringleader.net.peer.Handshake.Done;
import io.ringleader.net.peer.Handshake.Newest;
import io.ringleader.net.peer.Handshake.Problem;
import io.ringleader.net.peer.Handshake.Refused;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides at the end of each handshake whether both processes are the nodes that they say they are. Only the loop of
 * the {@link Peers} uses this class, except for {@link #isReplaced}.
 *
 * <p>A process that is connected to this node in both directions is the <em>incumbent</em> of its node id, and this
 * node refuses all other processes with that id. So a process that was started with a wrong id cannot push out a
 * healthy node. If there is no incumbent, any process may connect. But it first needs a higher incarnation than all
 * earlier processes of its node, because partitions refuse the writes of lower incarnations.
 *
 * <p>This node believes nothing that a refused process says about its data. Suppose an operator has practised a recovery
 * on a copy of a node: the real nodes must not give up their replicas when this copy connects.
 *
 * <p>A refused process with the directory of the incumbent is a clone, or the next start after a power loss. So this node
 * sends the id of the refused process to the incumbent. If the incumbent returns the id, both processes have run at the
 * same time. The refused process is then a <em>proven clone</em>, and learns this in its next handshake.
 */
final class Admission {
    private static final Logger log = LoggerFactory.getLogger(Admission.class);
    private static final byte[] NOTHING = new byte[0];

    private final Peers owner;
    private final Peers.Identity self;
    private final InetSocketAddress listenAddress;
    private final AddressBook book;
    private final RandomGenerator random;
    private final Claim claim;
    /** By node: the process id of its last proven clone. */
    private final Map<Integer, Long> provenClones = new HashMap<>();
    /** Says where the other process with the id of this process is, according to the last objection. */
    private String rival = "";

    private volatile boolean replaced;

    Admission(
            Peers owner,
            Peers.Identity self,
            InetSocketAddress listenAddress,
            AddressBook book,
            RandomGenerator random) {
        this.owner = owner;
        this.self = self;
        this.listenAddress = listenAddress;
        this.book = book;
        this.random = random;
        claim = new Claim(owner.limits().livenessTimeoutNanos());
    }

    boolean isReplaced() {
        return replaced;
    }

    private boolean isActive() {
        return claim.state() == State.ACTIVE;
    }

    /**
     * Returns what this process says about a node in a handshake. While this process is not active, it gives 0 as its
     * own incarnation. So it can ask whether the other process is still there, and no node takes it for a newer one.
     */
    Newest newest(int node) {
        if (node == self.nodeId()) {
            return new Newest(isActive() ? book.incarnation(node) : 0, false);
        }
        PeerConnection incumbent = owner.incumbent(node);
        List<LogEnd> logEnds = book.logEndsOf(node);
        long clone = provenClones.getOrDefault(node, 0L);
        return incumbent == null
                ? new Newest(book.incarnation(node), false, "", logEnds, ProcessIds.UNKNOWN, clone)
                : new Newest(incumbent.incarnation(), true, incumbent.place(), logEnds, incumbent.ids(), clone);
    }

    /** Returns the refusal; empty if both processes may use the connection. */
    Optional<Refused> object(PeerConnection connection, Handshake handshake, Done done) {
        PeerConnection incumbent = owner.incumbent(done.peer());
        if (incumbent != null && !mayFollow(incumbent, connection, done)) {
            if (done.incarnation() > 0 && done.ids().isOtherProcessWithDirectoryOf(incumbent.ids())) {
                owner.suspectedClone(done.peer(), done.process());
            }
            return refuseDuplicate(incumbent, connection, handshake, done);
        }
        boolean isOutdated = done.incarnation() < book.incarnation(done.peer());
        long told = connection.isDialled()
                ? handshake.toldIncarnation()
                : newest(self.nodeId()).incarnation();
        boolean objects = passToClaim(done, told);
        if (!isOutdated && done.recovery().isAfter(self.recovery().get())) {
            // even if another process has replaced this process
            owner.recovered(done.peer(), done.clusterId(), done.recovery());
        }
        if (objects || !isActive()) {
            return refusal(Problem.REPLACED, replacing(self.nodeId(), rival), NOTHING);
        }
        // Even an outdated process may raise the incarnation. Otherwise two outdated processes would never connect.
        goOnFrom(done.newestHere().incarnation());
        if (done.newestHere().incarnation() > book.incarnation(self.nodeId())) {
            return refusal(Problem.REPLACED, replacing(self.nodeId(), rival), NOTHING); // another node objects
        }
        if (isOutdated) {
            return refusal(
                    Problem.OUTDATED, "this node knows a newer process of node " + done.peer(), handshake.welcome());
        }
        done.newestHere().logEnds().forEach(logEnd -> owner.remembered(done.peer(), logEnd));
        boolean wasTooLow =
                done.newestHere().incarnation() > told || (told == 0 && book.incarnation(self.nodeId()) > 0);
        if (connection.isDialled() && wasTooLow) {
            return refusal(Problem.RENUMBERED, "it knows a newer process of this node", NOTHING);
        }
        if (incumbent != null && incumbent.process() != done.process()) {
            incumbent.fail("node " + done.peer() + " has restarted");
        }
        return Optional.empty();
    }

    // ---- this process

    boolean confirmClone() {
        return claim.insist(owner.nowNanos());
    }

    /**
     * Passes the reply of the other node to the claim, and carries out what the claim decides. Returns whether the
     * other node objects.
     */
    private boolean passToClaim(Done done, long toldIncarnation) {
        Newest other = done.newestHere();
        State before = claim.state();
        if (owner.connections().isEmpty()) {
            claim.onAlone(owner.nowNanos());
        }
        // Without INCUMBENTS, a node accepts every higher incarnation, even if it is connected to another process.
        boolean refuses = Feature.INCUMBENTS.isIn(done.version()) || other.incarnation() > toldIncarnation;
        long own = book.incarnation(self.nodeId());
        boolean isRival =
                other.ids().areKnown() ? other.ids().process() != self.ids().process() : other.incarnation() != own;
        boolean objects = other.isConnected() && isRival && refuses;
        if (objects) {
            rival = other.place();
            claim.onObjection(done.peer(), other.incarnation() > own, mayReturnAfter(other), owner.nowNanos());
        }
        boolean isProvenClone =
                self.ids().areKnown() && other.provenClone() == self.ids().process();
        if (!isActive() && (isProvenClone || (objects && isOutdatedCloneOf(other)))) {
            claim.bar();
        }
        if (!objects) {
            claim.onConsent(done.peer(), owner.nowNanos());
        }
        if (claim.state() != before) {
            onChange(claim.state());
        }
        return objects;
    }

    /**
     * Returns whether this process may take the place of the rival when the rival has gone. It must not if its directory
     * is empty, as after a start with a wrong id. It also must not if one directory is a copy of the other directory,
     * because both have the same replicas, and only the rival has their latest votes and entries.
     */
    private boolean mayReturnAfter(Newest other) {
        return wasMember() && directoryOf(other) != self.ids().directory();
    }

    /**
     * Returns whether the rival listens at another address, and has written this node's log beyond what this directory
     * has. Then it does not matter whether the rival still lives. At the same address, it may be the previous process
     * of a reverted machine.
     */
    private boolean isOutdatedCloneOf(Newest other) {
        return !PeerConnection.listensAt(other.place(), self.address())
                && directoryOf(other) == self.ids().directory()
                && other.logEnds().stream().anyMatch(owner::lacks);
    }

    /**
     * Returns the id of the rival's directory. An earlier release sends none, but a directory is named after a log, and
     * the last mark names the rival's log. Without a mark, the rival may have the directory of this process.
     */
    private long directoryOf(Newest other) {
        if (other.ids().areKnown()) {
            return other.ids().directory();
        }
        List<LogEnd> logEnds = other.logEnds();
        return logEnds.isEmpty()
                ? self.ids().directory()
                : logEnds.get(logEnds.size() - 1).log();
    }

    /** The book learns incarnations of other nodes only through connections, and the data directory keeps them. */
    private boolean wasMember() {
        return book.entries().keySet().stream().anyMatch(node -> node != self.nodeId() && book.incarnation(node) > 0);
    }

    private void onChange(State now) {
        boolean wasReplaced = replaced;
        replaced = now == State.REPLACED || now == State.BARRED;
        if (now != State.ACTIVE) {
            owner.connections().forEach(each -> each.fail(replacing(self.nodeId(), rival)));
        } else if (wasReplaced) {
            log.warn("This process is node {} again, because the other process has gone.", self.nodeId());
        }
        if (replaced) {
            log.error(
                    "This process stays out of the cluster: {}. This process listens at {}. Check its node id, and stop"
                            + " it. Or stop the other process, and {}.",
                    replacing(self.nodeId(), rival),
                    AddressBook.text(listenAddress),
                    now == State.REPLACED ? "this process returns by itself" : "start this one again");
        }
    }

    /**
     * Takes an incarnation above the given one, unless this process already has one that is as high. Its number is
     * too low if its data directory is new, or if another process has been the node for a while.
     *
     * <p>While a node objects, this process keeps its number. Otherwise two running processes would outbid each other
     * again and again.
     */
    void goOnFrom(long incarnation) {
        if (incarnation > book.incarnation(self.nodeId()) && claim.isUndisputed(owner.nowNanos())) {
            book.learn(self.nodeId(), new AddressBook.Entry(AddressBook.above(incarnation, random), self.address()));
            owner.renumbered();
        }
    }

    // ---- the process on the other side

    void rememberClone(int node, long process) {
        provenClones.put(node, process);
    }

    private static Optional<Refused> refuseDuplicate(
            PeerConnection incumbent, PeerConnection connection, Handshake handshake, Done done) {
        String reason = replacing(done.peer(), incumbent.place()) + "; the refused process is at "
                + PeerConnection.place(done.address(), connection.remoteAddress());
        // A dialler that knows INCUMBENTS takes WELCOME for an objection if it names another incarnation than its own,
        // and an older dialler if it names a higher one. All other diallers need a REFUSAL.
        boolean understands = Feature.INCUMBENTS.isIn(done.version())
                ? done.incarnation() != incumbent.incarnation() || done.incarnation() == 0
                : done.incarnation() < incumbent.incarnation();
        return understands
                ? refusal(Problem.DUPLICATE, reason, handshake.welcome())
                : Optional.of(handshake.refuse(Problem.DUPLICATE, reason));
    }

    /**
     * Returns whether the new connection may replace the connection of the incumbent at once. This is so if the
     * incumbent itself has dialled again. It is also so if the incumbent is silent, and the new process has the same
     * data directory. Suppose a machine loses power and restarts before its connections time out.
     */
    private boolean mayFollow(PeerConnection incumbent, PeerConnection connection, Done done) {
        boolean isSameProcess = done.process() == incumbent.process();
        // A clone of a running machine has even the id of the process.
        boolean isSameHost = Peers.hostOf(incumbent.remoteAddress()).equals(Peers.hostOf(connection.remoteAddress()));
        boolean isNextStart = done.ids().areKnown()
                && done.ids().directory() == incumbent.ids().directory()
                && done.incarnation() > incumbent.incarnation();
        return (isSameProcess && isSameHost) || ((isSameProcess || isNextStart) && !owner.isReached(done.peer()));
    }

    private static Optional<Refused> refusal(Problem problem, String reason, byte[] bytes) {
        return Optional.of(new Refused(problem, reason, bytes));
    }

    private static String replacing(int node, String place) {
        return "another process is node " + node + " now" + (place.isEmpty() ? "" : ", at " + place);
    }
}
