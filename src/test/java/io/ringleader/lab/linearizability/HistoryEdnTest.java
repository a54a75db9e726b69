package io.ringleader.lab.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class HistoryEdnTest {
    static List<Arguments> commands() {
        return List.of(
                Arguments.of(
                        new Command.Store(Command.Mode.APPEND, "v", -1, 2, 3L, 4L, 5L, true),
                        ":append, :value [\"k\" {:value \"v\", :flags 4294967295, :exptime 2, :compare 3, :cas 4,"
                                + " :vivify 5, :invalidate true}]"),
                Arguments.of(
                        new Command.Fetch(1L, 2L, 3L, true),
                        ":get, :value [\"k\" {:exptime 1, :vivify 2, :recache 3, :wins true}]"),
                Arguments.of(
                        new Command.Delete(1L, 2L, 3L, true, false),
                        ":delete, :value [\"k\" {:compare 1, :cas 2, :exptime 3, :stale true}]"),
                Arguments.of(
                        new Command.Delete(null, null, null, false, true), ":delete, :value [\"k\" {:empty true}]"),
                Arguments.of(
                        new Command.Count(false, 1, 2L, 3L, 4L, 5L, 6),
                        ":incr, :value [\"k\" {:delta 1, :compare 2, :cas 3, :exptime 4, :vivify 5, :initial 6}]"),
                Arguments.of(Command.touch(1), ":touch, :value [\"k\" {:exptime 1}]"));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void everyFieldOfACommandIsWritten(Command command, String text) {
        assertThat(HistoryEdn.write(new Intervals().lost(0, command).history())).contains(":f " + text);
    }

    @Test
    void everyFieldOfAnAnswerIsWritten() {
        Answer answer = new Answer(Answer.Status.HIT, "v", 1, 2L, 3L, 4L, true, false, true);
        History history = new Intervals().done(0, 1, Command.get(), answer).history();
        assertThat(HistoryEdn.write(history))
                .contains("{:status :hit, :value \"v\", :flags 1, :cas 2, :number 3, :ttl 4, :stale true,"
                        + " :taken false, :won true}");
    }

    @Property(tries = 100, shrinking = ShrinkingMode.OFF)
    void aProcessDoesOneOperationAtATime(@ForAll long seed) {
        HistoryRecorder recorder = new HistoryRecorder();
        Random random = new Random(seed);
        for (int i = 0; i < 40; i++) {
            recorder.invoke(random.nextInt(2), "k", Command.get(), i);
            int id = random.nextInt(i + 1);
            if (recorder.history().operations().get(id).completedAt() == Operation.NEVER) {
                if (random.nextInt(5) == 0) {
                    recorder.unknown(id, i);
                } else {
                    recorder.completed(id, Answer.miss(), i);
                }
            }
        }
        History history = recorder.history();
        String text = HistoryEdn.write(history);
        Map<Object, Object> last = new HashMap<>();
        EdnReader reader = new EdnReader(text);
        while (reader.hasNext()) {
            Map<?, ?> event = (Map<?, ?>) reader.next();
            Object type = event.get(Edn.keyword("type"));
            Object before = last.put(event.get(Edn.keyword("process")), type);
            boolean begins = type.equals(Edn.keyword("invoke"));
            assertThat(before)
                    .isIn(begins ? new Object[] {null, Edn.keyword("ok")} : new Object[] {Edn.keyword("invoke")});
        }
        assertThat(EdnReader.invocations(text)).isEqualTo(history.size());
    }

    @Test
    void theKeywordOfTwoFaultsAtOnceHasAPlus() {
        assertThat(new EdnReader(":start-loss+leaders\n").next()).isEqualTo(Edn.keyword("start-loss+leaders"));
    }

    @Test
    void anEventIsOneLineInJepsensWords() {
        HistoryRecorder recorder = new HistoryRecorder();
        int set = recorder.invoke(4, "k\u00ff", Command.set("a\"\n", 7, 60), 1000);
        recorder.completed(set, Answer.stored().withCas(-1), 2000);
        int flush = recorder.invoke(4, null, Command.flushAll(), 3000);
        int count = recorder.invoke(4, "k\u00ff", Command.decr(-1), 3000);
        recorder.notApplied(count, 4000);
        recorder.unknown(flush, 5000);
        assertThat(HistoryEdn.write(recorder.history()).lines())
                .containsExactly(
                        "{:index 0, :time 1000, :process 0, :client 4, :type :invoke, :f :set,"
                                + " :value [\"k\\u00ff\" {:value \"a\\\"\\u000a\", :flags 7, :exptime 60}]}",
                        "{:index 1, :time 2000, :process 0, :client 4, :type :ok, :f :set,"
                                + " :value [\"k\\u00ff\" {:status :stored, :cas 18446744073709551615}]}",
                        "{:index 2, :time 3000, :process 0, :client 4, :type :invoke, :f :flush-all,"
                                + " :value [nil {:delay 0}]}",
                        "{:index 3, :time 3000, :process 1, :client 4, :type :invoke, :f :decr,"
                                + " :value [\"k\\u00ff\" {:delta 18446744073709551615}]}",
                        "{:index 4, :time 4000, :process 1, :client 4, :type :fail, :f :decr,"
                                + " :value [\"k\\u00ff\" {:delta 18446744073709551615}]}",
                        "{:index 5, :time 5000, :process 0, :client 4, :type :info, :f :flush-all,"
                                + " :value [nil {:delay 0}]}");
    }
}
