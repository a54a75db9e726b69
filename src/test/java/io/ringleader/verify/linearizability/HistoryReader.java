package io.ringleader.verify.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Reads histories that {@link HistoryEdn} has written, so that tests can check them. Stateless. */
public final class HistoryReader {
    /** The fields of a map. Reading a field removes it. A missing field is null. */
    private record Fields(Map<?, ?> left) {
        Object take(String name) {
            return left.remove(Edn.keyword(name));
        }

        String keyword(String name) {
            return ((Edn.Keyword) take(name)).name();
        }

        Long signed(String name) {
            return take(name) instanceof BigInteger number ? number.longValueExact() : null;
        }

        Long unsigned(String name) {
            return take(name) instanceof BigInteger number ? Long.parseUnsignedLong(number.toString()) : null;
        }

        Integer flags() {
            return take("flags") instanceof BigInteger number ? Integer.parseUnsignedInt(number.toString()) : null;
        }

        boolean isTrue(String name) {
            return Boolean.TRUE.equals(take(name));
        }
    }

    private HistoryReader() {}

    /** Joins invocations and completions by their process. Skips the events of Jepsen's {@code :nemesis}. */
    public static History read(String text) {
        HistoryRecorder recorder = new HistoryRecorder();
        Map<Long, Integer> running = new HashMap<>();
        for (EdnReader reader = new EdnReader(text); reader.hasNext(); ) {
            Fields event = new Fields((Map<?, ?>) reader.next());
            Long process = event.signed("process");
            if (process == null) {
                continue;
            }
            long nanos = event.signed("time");
            List<?> value = (List<?>) event.take("value");
            Fields in = new Fields((Map<?, ?>) value.get(1));
            String type = event.keyword("type");
            switch (type) {
                case "invoke" -> {
                    Command command = command(event.keyword("f"), in);
                    int id = recorder.invoke(event.signed("client").intValue(), (String) value.get(0), command, nanos);
                    assertThat(running.put(process, id))
                            .as("the operation of process %d", process)
                            .isNull();
                }
                case "ok" -> recorder.completed(running.remove(process), answer(in), nanos);
                case "fail" -> recorder.notApplied(running.remove(process), nanos);
                case "info" -> recorder.unknown(running.remove(process), nanos);
                default -> throw new AssertionError("There is no event of the type :" + type + ".");
            }
            if (type.equals("invoke") || type.equals("ok")) {
                assertThat(in.left()).as("unknown fields").isEmpty();
            }
        }
        return recorder.history();
    }

    private static Command command(String function, Fields in) {
        return switch (function) {
            case "get" ->
                new Command.Fetch(in.signed("exptime"), in.signed("vivify"), in.signed("recache"), in.isTrue("wins"));
            case "delete" ->
                new Command.Delete(
                        in.unsigned("compare"),
                        in.unsigned("cas"),
                        in.signed("exptime"),
                        in.isTrue("stale"),
                        in.isTrue("empty"));
            case "incr", "decr" ->
                new Command.Count(
                        function.equals("decr"),
                        in.unsigned("delta"),
                        in.unsigned("compare"),
                        in.unsigned("cas"),
                        in.signed("exptime"),
                        in.signed("vivify"),
                        Objects.requireNonNullElse(in.unsigned("initial"), 0L));
            case "touch" -> new Command.Touch(in.signed("exptime"));
            case "flush-all" -> new Command.FlushAll(in.signed("delay"));
            default ->
                new Command.Store(
                        Command.Mode.valueOf(function.toUpperCase(Locale.ROOT)),
                        (String) in.take("value"),
                        Objects.requireNonNullElse(in.flags(), 0),
                        Objects.requireNonNullElse(in.signed("exptime"), 0L),
                        in.unsigned("compare"),
                        in.unsigned("cas"),
                        in.signed("vivify"),
                        in.isTrue("invalidate"));
        };
    }

    private static Answer answer(Fields in) {
        String status = in.keyword("status");
        return new Answer(
                Arrays.stream(Answer.Status.values())
                        .filter(each -> HistoryEdn.name(each).equals(status))
                        .findFirst()
                        .orElseThrow(),
                (String) in.take("value"),
                in.flags(),
                in.unsigned("cas"),
                in.unsigned("number"),
                in.signed("ttl"),
                (Boolean) in.take("stale"),
                (Boolean) in.take("taken"),
                (Boolean) in.take("won"));
    }
}
