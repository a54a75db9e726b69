package io.ringleader.lab.faults.jepsen;

import io.ringleader.lab.common.SocketClient;
import io.ringleader.lab.linearizability.Answer;
import io.ringleader.lab.linearizability.Operation.Outcome;
import io.ringleader.lab.protocol.ReplyLine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads answers of the text protocol and finds the outcomes of the commands. An error means "no effect" only if
 * docs/compatibility.md promises this. Stateless.
 */
final class Replies {
    /** An answer that no node should give to such a request. */
    static final class StrangeAnswerException extends IOException {
        private static final long serialVersionUID = 1L;

        StrangeAnswerException(String message) {
            super(message);
        }
    }

    private Replies() {}

    /** Reads the answer to a request, with an outcome for each of its operations. */
    static List<Heard> read(SocketClient client, Invocation request) throws IOException {
        boolean isRead =
                request.function().equals(Invocation.READ) || request.function().equals("gat");
        if (isRead) {
            return values(client, request);
        }
        Heard heard = line(client.line(), request);
        // a refused transaction has changed no key, and the answer does not say which condition did not hold
        boolean refused = request.function().equals(Invocation.TRANSACTION) && heard.is(Answer.Status.NOT_STORED);
        return Collections.nCopies(request.operations(), refused ? Heard.NOT_APPLIED : heard);
    }

    static Heard line(String line, Invocation request) throws StrangeAnswerException {
        Optional<Answer> answer = new ReplyLine(line).answer();
        return answer.isPresent() ? Heard.answered(answer.get()) : error(line, request);
    }

    private static Heard error(String line, Invocation request) throws StrangeAnswerException {
        if (line.startsWith("SERVER_ERROR not applied") || line.startsWith("SERVER_ERROR not read")) {
            // the line names one partition that has failed, but other partitions may have executed the flush
            return new Heard(request.keys().isEmpty() ? Outcome.UNKNOWN : Outcome.NOT_APPLIED, null, line);
        } else if (line.startsWith("SERVER_ERROR outcome unknown")) {
            return new Heard(Outcome.UNKNOWN, null, line);
        }
        throw new StrangeAnswerException(request.text().strip() + " was answered: " + line);
    }

    private static List<Heard> values(SocketClient client, Invocation request) throws IOException {
        Map<String, Heard> found = new HashMap<>();
        Heard others = null;
        while (others == null) {
            ReplyLine line = client.reply();
            if (line.text().equals("END")) {
                others = Heard.answered(Answer.miss());
            } else if (line.isItem() && line.cas().isPresent() && request.keys().contains(line.key())) {
                Answer hit = Answer.hit(client.blockOf(line), line.flags());
                found.put(line.key(), Heard.answered(hit.withCas(line.cas().get())));
            } else {
                others = error(line.text(), request);
            }
        }
        List<Heard> heard = new ArrayList<>();
        for (String key : request.keys()) {
            heard.add(found.getOrDefault(key, others));
        }
        return heard;
    }
}
