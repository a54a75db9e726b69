package io.ringleader.lab.sim.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.workload.RivalHistory.Read;
import io.ringleader.lab.sim.workload.RivalHistory.Transaction;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RivalHistoryTest {
    private final RivalHistory history = new RivalHistory();
    private final List<Read> misses =
            List.of(history.onRead("a", history.now(), "END"), history.onRead("b", history.now(), "END"));

    private Transaction change(String key) {
        return history.begin(misses, List.of(key));
    }

    private void assertViolation(String text) {
        assertThat(history.violation().orElse("")).contains(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"STORED", TextClient.LOST})
    void aRivalThatMayHaveWonExplainsARefusal(String answer) {
        Transaction rival = change("a");
        change("a").onAnswer("NOT_STORED");
        rival.onAnswer(answer);
        assertThat(history.violation()).isEmpty();
    }

    @Test
    void twoLosersDoNotExplainEachOther() {
        List.of(change("a"), change("a")).forEach(each -> each.onAnswer("NOT_STORED"));
        assertViolation("without a reason");
    }

    @Test
    void aLaterRivalExplainsNoRefusal() {
        change("a").onAnswer("NOT_STORED");
        change("a").onAnswer("STORED");
        assertViolation("without a reason");
    }

    @Test
    void aConflictMustNameAChangedKey() {
        change("a").onAnswer("STORED");
        change("a").onAnswer("CONFLICT b");
        assertViolation("without a reason");
    }

    @Test
    void twoCopiesMustAgree() {
        List.of("STORED", "NOT_STORED").forEach(change("a")::onAnswer);
        assertViolation("A refused transaction has taken effect");
    }

    @Test
    void aSecondCasIdRevealsADoubledEffect() {
        change("a").onAnswer("STORED");
        history.onRead("a", history.now(), "VALUE a 0 1 7\r\n0\r\nEND");
        history.onRead("a", history.now(), "VALUE a 0 1 8\r\n0\r\nEND");
        assertViolation("twice");
    }

    private Transaction set(String key) {
        return history.begin(List.of(), List.of(key));
    }

    private void read(long askedAt, Transaction writer) {
        history.onRead("a", askedAt, "VALUE a 0 1 " + writer.number + "\r\n" + writer.number + "\r\nEND");
    }

    @Test
    void aMissAfterAnAcknowledgedWriteIsStale() {
        set("a").onAnswer("STORED");
        history.onRead("a", history.now(), "END");
        assertViolation("stale");
    }

    @Test
    void aReadOfAReplacedVersionIsStale() {
        Transaction first = set("a");
        first.onAnswer("STORED");
        set("a").onAnswer("STORED");
        read(history.now(), first);
        assertViolation("stale");
    }

    @Test
    void aReadMayMissAWriteThatIsAnsweredAfterTheReadWasSent() {
        Transaction first = set("a");
        first.onAnswer("STORED");
        Transaction second = set("a");
        long askedAt = history.now();
        second.onAnswer("STORED");
        read(askedAt, first);
        assertThat(history.violation()).isEmpty();
    }

    @Test
    void overlappingWritesMayTakeEffectInAnyOrder() {
        List<Transaction> both = List.of(set("a"), set("a"));
        both.forEach(each -> each.onAnswer("STORED"));
        read(history.now(), both.get(0));
        assertThat(history.violation()).isEmpty();
    }

    @Test
    void onlyOneRivalMayWin() {
        List.of(change("a"), change("a")).forEach(each -> each.onAnswer("STORED"));
        assertViolation("replaced one version");
    }
}
