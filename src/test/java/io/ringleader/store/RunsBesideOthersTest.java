package io.ringleader.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class RunsBesideOthersTest {
    private static final Command INCR_A = Command.incr("a", 1);
    private static final Command INCR_B = Command.incr("b", 1);
    private static final Command GET_A = Command.get("a");
    private static final Command GET_B = Command.get("b");
    private static final Command ADD_A = Command.add("a", "2");
    private static final Command DELETE_A = Command.delete("a");

    private static Stream<List<List<Command>>> pipelines() {
        return Stream.of(
                List.of(List.of(INCR_A, INCR_B), List.of(INCR_B, INCR_A), List.of(GET_B, GET_A)),
                List.of(List.of(INCR_A, INCR_B), List.of(GET_B, INCR_A), List.of(GET_B, GET_A)),
                List.of(List.of(ADD_A, INCR_B), List.of(INCR_A, INCR_B), List.of(DELETE_A, GET_B)),
                List.of(List.of(DELETE_A, INCR_B), List.of(ADD_A, INCR_B), List.of(GET_B, GET_A)),
                List.of(List.of(GET_A, INCR_B), List.of(DELETE_A, GET_B), List.of(INCR_B, ADD_A)),
                List.of(List.of(INCR_A, GET_B, INCR_A), List.of(INCR_B, DELETE_A), List.of(GET_A, GET_B)));
    }

    @Test
    void someOrderExplainsAllResults() {
        pipelines()
                .parallel()
                .forEach(clients -> assertThat(new RunsBesideOthers(clients).visitAll())
                        .as("the ends of %s", clients)
                        .isGreaterThan(20));
    }
}
