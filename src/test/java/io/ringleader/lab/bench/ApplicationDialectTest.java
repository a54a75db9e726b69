package io.ringleader.lab.bench;

import static io.ringleader.lab.bench.AnswerKind.HIT;
import static io.ringleader.lab.bench.AnswerKind.REFUSED;
import static io.ringleader.lab.bench.AnswerKind.STORED;
import static io.ringleader.lab.bench.AnswerKind.WRONG_ANSWER;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ApplicationDialectTest {
    private static final int VALUE_BYTES = 5;
    private static final int KEYS = 150;
    /** The key that is drawn for request 0. Each later request draws the next key. */
    private static final long DRAWN = 120;

    private static final Contents CONTENTS = new Contents(VALUE_BYTES, VALUE_BYTES);

    private record Ears(boolean areGets, List<AnswerKind> heard) implements Dialect.Answers {
        @Override
        public long oldest() {
            return heard.size();
        }

        @Override
        public boolean isGet(long sequence) {
            return areGets;
        }

        @Override
        public long key(long sequence) {
            return DRAWN + sequence;
        }

        @Override
        public void answered(long sequence, AnswerKind kind, String text) {
            heard.add(kind);
        }
    }

    private static String sent(Application application, boolean areGets, int requests) {
        Dialect dialect = new ApplicationDialect(application, CONTENTS, true, KEYS);
        ByteBuffer out = ByteBuffer.allocate(requests * dialect.requestMaxBytes(VALUE_BYTES));
        for (int sequence = 0; sequence < requests; sequence++) {
            if (areGets) {
                dialect.get(sequence, DRAWN + sequence, out);
            } else {
                dialect.set(sequence, DRAWN + sequence, VALUE_BYTES, out);
            }
        }
        return new String(out.array(), 0, out.position(), US_ASCII);
    }

    private static List<AnswerKind> heard(Application application, boolean areGets, String answers) throws Exception {
        return heard(new ApplicationDialect(application, CONTENTS, true, KEYS), areGets, answers);
    }

    /** Feeds the answers byte by byte. */
    static List<AnswerKind> heard(Dialect dialect, boolean areGets, String answers) throws Exception {
        Ears ears = new Ears(areGets, new ArrayList<>());
        byte[] in = answers.getBytes(US_ASCII);
        int used = 0;
        for (int to = 1; to <= in.length; to++) {
            used = dialect.parse(in, used, to, ByteBuffer.allocate(0), ears);
        }
        return ears.heard;
    }

    private static String key(long key) {
        return "key:%016d".formatted(key);
    }

    private static String value(long key) {
        ByteBuffer value = ByteBuffer.allocate(VALUE_BYTES);
        CONTENTS.putValue(key, VALUE_BYTES, value);
        return new String(value.array(), US_ASCII);
    }

    private static String found(long key) {
        return "VALUE " + key(key) + " 0 5\r\n" + value(key) + "\r\n";
    }

    @Test
    void aGatMustFindItsOwnSession() throws Exception {
        assertThat(sent(Application.SLIDING_SESSIONS, true, 1)).isEqualTo("gat 86400 " + key(DRAWN) + "\r\n");
        String hit = found(DRAWN) + "END\r\n";
        assertThat(heard(Application.SLIDING_SESSIONS, true, hit + hit + "END\r\nSERVER_ERROR busy\r\n"))
                .containsExactly(HIT, WRONG_ANSWER, WRONG_ANSWER, REFUSED);
    }

    @Test
    void theFourCommandsOfAShortSessionHaveTheSameKey() throws Exception {
        long key = Contents.KEYS_MAX + DRAWN;
        assertThat(sent(Application.SHORT_SESSIONS, false, 5))
                .startsWith("add K 0 86400 5\r\nV\r\nget K\r\nset K 0 86400 5\r\nV\r\ndelete K\r\nadd "
                                .replace("K", key(key))
                                .replace("V", value(key))
                        + key(key + 4));
        String answers = "STORED\r\n" + found(key) + "END\r\nSTORED\r\nDELETED\r\nNOT_STORED\r\n";
        assertThat(heard(Application.SHORT_SESSIONS, false, answers))
                .containsExactly(STORED, HIT, STORED, STORED, WRONG_ANSWER);
    }

    @Test
    void aCounterMayExistBeforeTheAddAndMustExistAfterIt() throws Exception {
        assertThat(sent(Application.RATE_LIMITER, false, 2))
                .isEqualTo("add K 0 86400 1\r\n0\r\nincr K 1\r\n".replace("K", key(2 * Contents.KEYS_MAX + DRAWN)));
        assertThat(heard(Application.RATE_LIMITER, false, "NOT_STORED\r\n7\r\nSTORED\r\nNOT_FOUND\r\n"))
                .containsExactly(STORED, STORED, STORED, WRONG_ANSWER);
    }

    @Test
    void aGetOfManyKeysMustFindAllOfThem() throws Exception {
        List<Long> keys = LongStream.range(DRAWN, DRAWN + Application.KEYS_PER_GET)
                .mapToObj(key -> key % KEYS)
                .toList();
        assertThat(sent(Application.GETS_OF_MANY_KEYS, true, 1))
                .isEqualTo(keys.stream().map(key -> key(key)).collect(Collectors.joining(" ", "get ", "\r\n")));
        String all = keys.stream().map(key -> found(key)).collect(Collectors.joining());
        assertThat(heard(Application.GETS_OF_MANY_KEYS, true, all + "END\r\n" + found(DRAWN + 1) + "END\r\n"))
                .containsExactly(HIT, WRONG_ANSWER);
    }
}
