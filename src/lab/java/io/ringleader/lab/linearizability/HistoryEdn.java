package io.ringleader.lab.linearizability;

import static io.ringleader.lab.linearizability.Edn.keyword;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Writes histories as EDN in Jepsen's format, with everything that the checker needs. {@code docs/formats.md} describes
 * the values. Stateless.
 */
public final class HistoryEdn {
    private HistoryEdn() {}

    /** Returns the history as text, with one event on each line. */
    public static String write(History history) {
        return EdnEvents.write(history.operations(), new FullShape());
    }

    static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static final class FullShape implements EdnEvents.Shape {
        @Override
        public String function(Operation o) {
            Command command = o.command();
            if (command instanceof Command.Store c) {
                return name(c.mode());
            } else if (command instanceof Command.Count c) {
                return c.subtract() ? "decr" : "incr";
            } else if (command instanceof Command.Fetch) {
                return "get";
            } else if (command instanceof Command.Delete) {
                return "delete";
            }
            return command instanceof Command.Touch ? "touch" : "flush-all";
        }

        @Override
        public Object invoked(Operation o) {
            Map<Object, Object> out = new LinkedHashMap<>();
            if (o.command() instanceof Command.Store c) {
                put(out, "value", c.value());
                put(out, "flags", c.clientFlags() == 0 ? null : Integer.toUnsignedLong(c.clientFlags()));
                put(out, "exptime", c.exptime() == 0 ? null : c.exptime());
                putUnsigned(out, "compare", c.compare());
                putUnsigned(out, "cas", c.newCas());
                put(out, "vivify", c.vivifyExptime());
                putTrue(out, "invalidate", c.invalidate());
            } else if (o.command() instanceof Command.Fetch c) {
                put(out, "exptime", c.exptime());
                put(out, "vivify", c.vivifyExptime());
                put(out, "recache", c.recacheExptime());
                putTrue(out, "wins", c.wins());
            } else if (o.command() instanceof Command.Delete c) {
                putUnsigned(out, "compare", c.compare());
                putUnsigned(out, "cas", c.newCas());
                put(out, "exptime", c.exptime());
                putTrue(out, "stale", c.stale());
                putTrue(out, "empty", c.empty());
            } else if (o.command() instanceof Command.Count c) {
                putUnsigned(out, "delta", c.delta());
                putUnsigned(out, "compare", c.compare());
                putUnsigned(out, "cas", c.newCas());
                put(out, "exptime", c.exptime());
                put(out, "vivify", c.vivifyExptime());
                putUnsigned(out, "initial", c.initial() == 0 ? null : c.initial());
            } else if (o.command() instanceof Command.Touch c) {
                put(out, "exptime", c.exptime());
            } else if (o.command() instanceof Command.FlushAll c) {
                put(out, "delay", c.delaySeconds());
            }
            return Arrays.asList(o.key(), out);
        }

        @Override
        public Object returned(Operation o) {
            Answer a = o.answer();
            Map<Object, Object> out = new LinkedHashMap<>();
            put(out, "status", keyword(name(a.status())));
            put(out, "value", a.value());
            put(out, "flags", a.clientFlags() == null ? null : Integer.toUnsignedLong(a.clientFlags()));
            putUnsigned(out, "cas", a.cas());
            putUnsigned(out, "number", a.number());
            put(out, "ttl", a.ttlSeconds());
            put(out, "stale", a.stale());
            put(out, "taken", a.taken());
            put(out, "won", a.won());
            return Arrays.asList(o.key(), out);
        }

        @Override
        public boolean isFailure(Operation o) {
            return false;
        }

        private static void put(Map<Object, Object> out, String name, Object form) {
            if (form != null) {
                out.put(keyword(name), form);
            }
        }

        private static void putUnsigned(Map<Object, Object> out, String name, Long number) {
            // EDN has no unsigned numbers, so the digits are written as a symbol.
            put(out, name, number == null ? null : new Edn.Symbol(Long.toUnsignedString(number)));
        }

        private static void putTrue(Map<Object, Object> out, String name, boolean truth) {
            put(out, name, truth ? Boolean.TRUE : null);
        }
    }
}
