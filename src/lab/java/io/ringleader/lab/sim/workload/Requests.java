package io.ringleader.lab.sim.workload;

import io.ringleader.lab.linearizability.Command;
import io.ringleader.lab.linearizability.Command.Mode;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.workload.ClientRequest.Form;
import io.ringleader.lab.sim.workload.Key.Sequel;
import io.ringleader.lab.sim.workload.Key.Use;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Creates random commands of the text protocol. {@link MetaRequests} creates the meta commands among them. Commands of
 * the binary protocol come from {@link BinaryRequests}.
 */
final class Requests {
    private static final int KEYS_MORE_MAX = 5;
    /** {@code decr} is missing, because its NOT_STORED would not tell whether the item is there. */
    private static final Set<Kind> UPDATES = Set.of(Kind.INCR, Kind.APPEND, Kind.PREPEND, Kind.TOUCH);

    private final Draw draw;
    private final Keys keys;
    private final MetaRequests meta;

    Requests(Draw draw, Keys keys) {
        this.draw = draw;
        this.keys = keys;
        meta = new MetaRequests(draw);
    }

    /** Returns a random command for the key. Some commands are for other keys, too. */
    ClientRequest next(Key key) {
        if (key.sequel == Sequel.STORED_AND_FLUSHED) {
            return read(key);
        } else if (key.use == Use.WORDS) {
            return word(key);
        } else if (key.use == Use.TALLY) {
            return tally(key);
        } else if (draw.below(3) == 0) {
            return meta.next(key);
        }
        return switch (draw.below(16)) {
            case 0, 1, 2, 3 -> read(key);
            case 4 -> readAndTouch(key);
            case 5, 6, 7 -> store(key, Mode.SET);
            case 8 -> store(key, draw.oneOf(Mode.ADD, Mode.REPLACE));
            case 9 -> extend(key, draw.value());
            case 10, 11 -> cas(key);
            case 12 -> line(Kind.DELETE, key, Command.delete(), "delete " + key);
            case 13, 14 -> count(key);
            default -> touch(key);
        };
    }

    private ClientRequest word(Key key) {
        return switch (draw.below(8)) {
            case 0 -> store(key, Mode.ADD, "", 0, 0);
            case 1 -> meta.word(key, draw.word());
            case 2, 3, 4 -> read(key);
            default -> extend(key, draw.word());
        };
    }

    private ClientRequest tally(Key key) {
        return switch (draw.below(8)) {
            case 0 -> store(key, Mode.ADD, "0", 0, 0);
            case 1 -> meta.increment(key);
            case 2, 3, 4 -> read(key);
            default -> line(Kind.INCR, key, Command.incr(1), "incr " + key + " 1");
        };
    }

    /**
     * Returns a request whose answer is one line. Sometimes the request has {@code noreply}, and gets no answer. And sometimes
     * it is a transaction, which must treat flags, expiry and marks as the plain command does.
     */
    private ClientRequest line(Kind kind, Key key, Command command, String text) {
        // Unlike the model, a transaction takes the first date for a duration, and refuses the second. Lifetimes checks
        // these rules.
        boolean hasEarlyDate = command.equals(Command.touch(Draw.FIRST_UNIX_TIME))
                || command.equals(Command.touch(Exptime.LATE_DATES_FROM));
        if (UPDATES.contains(kind) && !hasEarlyDate && draw.oneIn(4)) {
            String bytes = TextClient.transaction(text + "\r\n") + "\r\n";
            return new ClientRequest(kind.toString(), List.of(key), command, bytes, Form.VERDICT, null, false);
        }
        Form form = draw.oneIn(25) ? Form.NEVER : Form.LINE;
        String bytes = (form == Form.NEVER ? TextClient.noreply(text) : text) + "\r\n";
        return new ClientRequest(kind.toString(), List.of(key), command, bytes, form, null, false);
    }

    private ClientRequest read(Key key) {
        boolean withCas = draw.oneIn(2);
        return values(withCas ? Kind.GETS : Kind.GET, withCas ? "gets" : "get", key, Command.get());
    }

    private ClientRequest readAndTouch(Key key) {
        boolean withCas = draw.oneIn(2);
        long exptime = draw.exptime(key);
        String verb = (withCas ? "gats " : "gat ") + exptime;
        return values(withCas ? Kind.GATS : Kind.GAT, verb, key, Command.getAndTouch(exptime));
    }

    private ClientRequest values(Kind kind, String verb, Key key, Command command) {
        List<Key> all = draw.oneIn(3) ? keys.pickWith(key, 1 + draw.below(KEYS_MORE_MAX)) : List.of(key);
        String names = all.stream().map(Key::toString).collect(Collectors.joining(" "));
        return new ClientRequest(kind.toString(), all, command, verb + " " + names + "\r\n", Form.VALUES, null, false);
    }

    private ClientRequest store(Key key, Mode mode) {
        return store(key, mode, draw.value(), draw.clientFlags(), draw.exptime(key));
    }

    private ClientRequest store(Key key, Mode mode, String value, int clientFlags, long exptime) {
        Command command = Command.store(mode, value, clientFlags, exptime);
        Kind kind = Kind.valueOf(mode.name());
        return line(kind, key, command, head(kind, key, clientFlags, exptime, value) + "\r\n" + value);
    }

    private static String head(Kind kind, Key key, int clientFlags, long exptime, String value) {
        return kind + " " + key + " " + Integer.toUnsignedString(clientFlags) + " " + exptime + " " + value.length();
    }

    private ClientRequest extend(Key key, String value) {
        return store(key, draw.oneOf(Mode.APPEND, Mode.PREPEND), value, 0, 0);
    }

    private ClientRequest cas(Key key) {
        String value = draw.value();
        int clientFlags = draw.clientFlags();
        long exptime = draw.exptime(key);
        long cas = draw.cas(key);
        String head = head(Kind.CAS, key, clientFlags, exptime, value) + " " + Long.toUnsignedString(cas);
        return line(Kind.CAS, key, Command.cas(value, clientFlags, exptime, cas), head + "\r\n" + value);
    }

    private ClientRequest count(Key key) {
        boolean down = draw.oneIn(2);
        long delta = draw.delta();
        String line = (down ? "decr " : "incr ") + key + " " + Long.toUnsignedString(delta);
        return line(down ? Kind.DECR : Kind.INCR, key, down ? Command.decr(delta) : Command.incr(delta), line);
    }

    private ClientRequest touch(Key key) {
        long exptime = draw.exptime(key);
        return line(Kind.TOUCH, key, Command.touch(exptime), "touch " + key + " " + exptime);
    }

    ClientRequest flush() {
        long delaySeconds = draw.flushDelaySeconds(-1);
        String line = delaySeconds == 0 ? "flush_all\r\n" : "flush_all " + delaySeconds + "\r\n";
        return new ClientRequest(
                Kind.FLUSH_ALL.toString(), List.of(), Command.flushAll(delaySeconds), line, Form.LINE, null, false);
    }

    /**
     * Returns a command that does nothing, but is always answered. The answer shows that all earlier quiet commands are
     * done, even if they had no answers.
     */
    ClientRequest nothing() {
        return new ClientRequest("mn", List.of(), null, "mn\r\n", Form.NOTHING, null, false);
    }
}
