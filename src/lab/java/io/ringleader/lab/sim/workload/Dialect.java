package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.SimulationFailure;
import java.util.List;

/** Parses the answers of one protocol. Stateless. */
interface Dialect {
    Dialect TEXT = new TextDialect();
    Dialect BINARY = new BinaryDialect();

    /**
     * Removes the first {@link Piece} from the input and returns it. Returns null if this piece has not arrived
     * completely.
     */
    Piece take(StringBuilder input);

    /**
     * Returns whether the piece belongs to the answer to this request. The request must be the oldest request without
     * an answer.
     */
    boolean answers(Piece piece, ClientRequest request);

    /** Converts the pieces of an answer to the outcome of each operation of the request. */
    List<Heard> read(ClientRequest request, List<Piece> pieces);

    static SimulationFailure senseless(Piece piece, ClientRequest request) {
        return new SimulationFailure(
                "A client asks " + describe(request) + " and is answered \"" + piece.head() + "\".");
    }

    /** Returns the beginning of the request as text, for messages. */
    static String describe(ClientRequest request) {
        String bytes = request.bytes();
        return request.kind() + " \""
                + bytes.substring(0, Math.min(80, bytes.length())).replace("\r\n", " ") + "\"";
    }
}
