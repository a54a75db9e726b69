package io.ringleader.lab.spec;

import io.ringleader.raft.Durable;
import io.ringleader.raft.Message;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of an action: {@link Taken} with the changed server, or {@link Disabled} if the guard of the action is
 * false.
 */
public sealed interface Outcome {
    /** The server may not take the action now, for the reason in {@code why}. */
    record Disabled(String why) implements Outcome {}

    /**
     * The server has taken the action.
     *
     * @param writes the changes of the persistent state, in order
     * @param sent the messages that the server must send
     */
    record Taken(Server server, List<Durable> writes, List<Message> sent) implements Outcome {
        Taken writing(Durable durable) {
            return new Taken(server, plus(writes, durable), sent);
        }

        Taken sending(Message message) {
            return new Taken(server, writes, plus(sent, message));
        }

        private static <T> List<T> plus(List<T> list, T last) {
            if (list.isEmpty()) {
                return List.of(last);
            }
            List<T> longer = new ArrayList<>(list);
            longer.add(last);
            return longer;
        }
    }

    static Taken next(Server server) {
        return new Taken(server, List.of(), List.of());
    }

    static Outcome disabled(String why) {
        return new Disabled(why);
    }
}
