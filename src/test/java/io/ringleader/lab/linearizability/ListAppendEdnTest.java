package io.ringleader.lab.linearizability;

import static io.ringleader.Failures.assertFails;
import static io.ringleader.lab.linearizability.Answer.hit;
import static io.ringleader.lab.linearizability.Answer.miss;
import static io.ringleader.lab.linearizability.Answer.stored;
import static io.ringleader.lab.linearizability.Command.add;
import static io.ringleader.lab.linearizability.Command.append;
import static io.ringleader.lab.linearizability.Command.get;
import static io.ringleader.lab.linearizability.Command.incr;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ListAppendEdnTest {
    /** The text from the type of the event to its end. */
    private static Stream<String> events(String text) {
        return text.lines().map(line -> line.substring(line.indexOf(":type"), line.length() - 1));
    }

    @Test
    void appendsAreWrittenAsTransactions() {
        History history = new Intervals()
                .done(0, 1, get(), miss())
                .done(2, 3, append("1 "), Answer.notStored())
                .done(4, 5, add("2 "), stored())
                .done(6, 7, append("3 "), stored())
                .done(8, 9, get(), hit("2 3 "))
                .history();
        assertThat(events(ListAppendEdn.write(history)))
                .containsExactly(
                        ":type :invoke, :f :txn, :value [[:r \"k\" nil]]",
                        ":type :ok, :f :txn, :value [[:r \"k\" []]]",
                        ":type :invoke, :f :txn, :value [[:append \"k\" 1]]",
                        ":type :fail, :f :txn, :value [[:append \"k\" 1]]",
                        ":type :invoke, :f :txn, :value [[:append \"k\" 2]]",
                        ":type :ok, :f :txn, :value [[:append \"k\" 2]]",
                        ":type :invoke, :f :txn, :value [[:append \"k\" 3]]",
                        ":type :ok, :f :txn, :value [[:append \"k\" 3]]",
                        ":type :invoke, :f :txn, :value [[:r \"k\" nil]]",
                        ":type :ok, :f :txn, :value [[:r \"k\" [2 3]]]");
    }

    @Test
    void commandsThatListsLackAreRefused() {
        History counter = new Intervals().done(0, 1, incr(1), Answer.number(1)).history();
        assertFails(() -> ListAppendEdn.write(counter), IllegalArgumentException.class, "#0", "incr");
    }
}
