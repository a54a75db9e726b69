package io.ringleader.it;

import io.ringleader.it.CommandScript.Packet;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import net.jqwik.api.Shrinkable;

/**
 * Sends scripts to a memcached and to nodes of Ringleader, and reports the first different answer. This class is not
 * thread-safe.
 */
final class Duel {
    private static final Duration SHRINKING = Duration.ofSeconds(60);

    /**
     * The keys that scripts use. A flush must be followed by a read of these keys, because memcached deletes a flushed
     * item only when a client asks for it.
     */
    private static final String KEYS = "a b n missing";

    private final int referencePort;

    Duel(int referencePort) {
        this.referencePort = referencePort;
    }

    /**
     * Runs a script on empty servers, over new connections.
     *
     * @param nodePorts the client ports of the nodes, which receive the packets in turn
     * @param hintsAgree whether one node serves all commands, so that it has seen every access
     * @return the first difference, or nothing
     */
    Optional<String> run(CommandScript script, List<Integer> nodePorts, boolean hintsAgree) {
        try (Side reference = Side.ofMemcached(referencePort);
                Side ours = Side.ofRingleader(nodePorts)) {
            empty(referencePort);
            empty(nodePorts.get(0));
            AnswerComparison comparison = new AnswerComparison(hintsAgree);
            for (int number = 0; number < script.packets().size(); number++) {
                Packet packet = script.packets().get(number);
                reference.send(number, packet);
                ours.send(number, packet);
                List<Answer> expected = Difference.withoutClosing(
                        packet, Difference.withoutStrayLines(receive("memcached", reference, number, packet)));
                List<Answer> actual = Difference.withoutErrorOfLongLine(receive("Ringleader", ours, number, packet));
                Optional<String> wrong = comparison.compare(expected, actual);
                if (wrong.isPresent()) {
                    return Optional.of("packet " + (number + 1) + ", " + wrong.get() + "\n  memcached:  " + expected
                            + "\n  Ringleader: " + actual);
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e.getMessage());
        }
    }

    private static List<Answer> receive(String name, Side side, int number, Packet packet) throws IOException {
        try {
            return side.receive(number, packet);
        } catch (IOException e) {
            throw new IOException("packet " + (number + 1) + ", " + name + ": " + e.getMessage(), e);
        }
    }

    private static void empty(int port) throws IOException {
        try (SocketClient client = new SocketClient(port)) {
            client.command("flush_all");
            client.getAll(KEYS);
        }
    }

    /** Returns the smallest script that still has the difference and is found within the time limit. */
    static Shrinkable<CommandScript> shrink(Shrinkable<CommandScript> script, Predicate<CommandScript> stillFails) {
        Shrinkable<CommandScript> smallest = script;
        long startNanos = System.nanoTime();
        boolean shrunk = true;
        while (shrunk) {
            shrunk = false;
            Iterator<Shrinkable<CommandScript>> smaller = smallest.shrink().iterator();
            while (!shrunk && smaller.hasNext()) {
                if (System.nanoTime() - startNanos > SHRINKING.toNanos()) {
                    return smallest;
                }
                Shrinkable<CommandScript> next = smaller.next();
                if (next.compareTo(smallest) < 0 && stillFails.test(next.value())) {
                    smallest = next;
                    shrunk = true;
                }
            }
        }
        return smallest;
    }
}
