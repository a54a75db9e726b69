package io.ringleader.lab.linearizability;

import static io.ringleader.lab.linearizability.Edn.keyword;

import io.ringleader.lab.linearizability.Answer.Status;
import io.ringleader.lab.linearizability.Command.Mode;
import java.util.Arrays;
import java.util.List;

/**
 * Writes a history in the format of Elle's {@code list-append} test, so that Elle can judge it, too. Each transaction
 * has one micro-operation: {@code [[:append k element]]} or {@code [[:r k [elements]]]}. In memcached, the list of 1
 * and 2 is the value {@code "1 2 "}: an add has stored {@code "1 "}, and an append has added {@code "2 "}.
 * An append that was not stored is {@code :fail}. Stateless.
 */
public final class ListAppendEdn implements EdnEvents.Shape {
    private ListAppendEdn() {}

    /**
     * Writes one event on each line.
     *
     * @throws IllegalArgumentException if there are commands other than get, and add and append of such numbers. If the
     *     text left them out, Elle would judge the history wrongly
     */
    public static String write(History history) {
        return EdnEvents.write(history.operations(), new ListAppendEdn());
    }

    private static boolean isGet(Operation o) {
        return o.command().equals(Command.get());
    }

    private static List<Object> transaction(String function, Operation o, Object value) {
        return List.of(Arrays.asList(keyword(function), o.key(), value));
    }

    @Override
    public String function(Operation o) {
        return "txn";
    }

    @Override
    public Object invoked(Operation o) {
        return isGet(o) ? transaction("r", o, null) : transaction("append", o, element(o));
    }

    @Override
    public Object returned(Operation o) {
        if (!isGet(o)) {
            return invoked(o);
        }
        boolean empty = o.answer().status() == Status.MISS || o.answer().value().isEmpty();
        List<Long> elements = empty
                ? List.of()
                : Arrays.stream(o.answer().value().split(" "))
                        .map(Long::valueOf)
                        .toList();
        return transaction("r", o, elements);
    }

    @Override
    public boolean isFailure(Operation o) {
        return !isGet(o) && o.answer().status() != Status.STORED;
    }

    private static long element(Operation o) {
        if (o.command() instanceof Command.Store c
                && (c.mode() == Mode.ADD || c.mode() == Mode.APPEND)
                && c.equals(Command.store(c.mode(), c.value(), c.clientFlags(), 0))
                && c.value().matches("(0|[1-9][0-9]{0,17}) ")) {
            return Long.parseLong(c.value().trim());
        }
        throw new IllegalArgumentException("This operation cannot be told to a list: " + o);
    }
}
