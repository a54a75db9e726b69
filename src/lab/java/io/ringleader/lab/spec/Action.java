package io.ringleader.lab.spec;

import io.ringleader.raft.Durable;
import io.ringleader.raft.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * One action of the specification. Each action has a guard: a condition that decides whether a server may take the
 * action now.
 *
 * @param name the name, in the style of papers: {@code HandleAppendEntries}
 * @param rule returns how the action changes the server, or {@link Outcome.Disabled} if the guard is false
 */
public record Action(String name, Function<Server, Outcome> rule) {
    /**
     * Runs the actions one after another. Each action begins with the state that the previous action has left. If the
     * guard of an action is false, the result is {@link Outcome.Disabled}.
     */
    static Outcome run(List<Action> actions, Server server) {
        if (actions.size() == 1) {
            return actions.get(0).rule().apply(server);
        }
        Server now = server;
        List<Durable> writes = new ArrayList<>();
        List<Message> sent = new ArrayList<>();
        for (Action action : actions) {
            Outcome outcome = action.rule().apply(now);
            if (!(outcome instanceof Outcome.Taken taken)) {
                return outcome;
            }
            now = taken.server();
            writes.addAll(taken.writes());
            sent.addAll(taken.sent());
        }
        return new Outcome.Taken(now, writes, sent);
    }
}
