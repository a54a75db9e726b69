package io.ringleader.lab.bench;

import static io.ringleader.lab.bench.AnswerKind.HIT;
import static io.ringleader.lab.bench.AnswerKind.MISS;
import static io.ringleader.lab.bench.AnswerKind.REFUSED;
import static io.ringleader.lab.bench.AnswerKind.STORED;
import static io.ringleader.lab.bench.ApplicationDialectTest.heard;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandMixDialectTest {
    private static Dialect dialect(String write, boolean isPreload) {
        CommandMix mix = new CommandMix("7:", 6, 60, 0, List.of("gets"), List.of(write));
        return new CommandMixDialect(mix, new Contents(5, 5), 100, isPreload, 1);
    }

    private static String written(String verb, boolean isPreload) {
        ByteBuffer out = ByteBuffer.allocate(100);
        dialect(verb, isPreload).set(0, 42, 5, out);
        return new String(out.array(), 0, out.position(), US_ASCII);
    }

    @Test
    void writesHaveTheSizesAndTheTimeToLiveOfTheMix() {
        assertThat(written("add", false)).matches("add 7:00\\d\\d 0 60 5\r\n[a-z]{5}\r\n");
        assertThat(written("cas", false)).matches("cas 7:00\\d\\d 0 60 5 1\r\n[a-z]{5}\r\n");
        assertThat(written("incr", false)).matches("incr 7:00\\d\\d 1\r\n");
        assertThat(written("delete", false)).matches("delete 7:00\\d\\d\r\n");
    }

    @Test
    void aPreloadStoresNumbersIfTheMixHasCounters() {
        assertThat(written("incr", true)).isEqualTo("set 7:0042 0 60 5\r\n1    \r\n");
    }

    @Test
    void aReadMayMissAndAValueMayHaveACasId() throws Exception {
        String answers = "VALUE 7:0001 0 3 99\r\nEND\r\nEND\r\nEND\r\nVALUE 7:0001 0 1\r\na\r\nEND\r\nSTORED\r\n";
        assertThat(heard(dialect("set", false), true, answers)).containsExactly(HIT, MISS, HIT, REFUSED);
    }

    @Test
    void aConditionThatDoesNotHoldIsNoError() throws Exception {
        assertThat(heard(dialect("cas", false), false, "EXISTS\r\n12\r\nSERVER_ERROR busy\r\n"))
                .containsExactly(STORED, STORED, REFUSED);
    }

    private static Dialect redis(String write) {
        return new RedisMixDialect(
                new CommandMix("7:", 6, 60, 0, List.of("get"), List.of(write)), new Contents(5, 5), 1, false, 1);
    }

    @ParameterizedTest
    @CsvSource({
        "set, *5 $3 SET $6 7:0000 $5 value $2 EX $2 60",
        "add, *6 $3 SET $6 7:0000 $5 value $2 EX $2 60 $2 NX",
        "prepend, *3 $6 APPEND $6 7:0000 $5 value",
        "incr, *2 $4 INCR $7 n7:0000",
        "delete, *2 $3 DEL $6 7:0000"
    })
    void redisGetsItsNearestCommand(String verb, String lines) {
        ByteBuffer out = ByteBuffer.allocate(100);
        redis(verb).set(0, 0, 5, out);
        assertThat(new String(out.array(), 0, out.position(), US_ASCII).replaceAll("[a-z]{5}", "value"))
                .isEqualTo(lines.replace(" ", "\r\n") + "\r\n");
    }

    @Test
    void anAnswerOfRedisMustFitAReadOrAWrite() throws Exception {
        String answers = "$3\r\na\nb\r\n$-1\r\n+OK\r\n:2\r\n-ERR no\r\n";
        assertThat(heard(redis("add"), true, answers)).containsExactly(HIT, MISS, REFUSED, REFUSED, REFUSED);
        assertThat(heard(redis("add"), false, answers)).containsExactly(REFUSED, STORED, STORED, STORED, REFUSED);
    }
}
