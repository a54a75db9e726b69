package io.ringleader.lab.ringlet;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;

class ParserTest {
    @Provide
    Arbitrary<String> inputs() {
        String pieces = "get |gets |set |cas |ms |incr |delete |quit|set k 0 0 2\r\n|set k 0 0 99999\r\n|k |0 |2 |-1 "
                + "|99999999999999999999 |noreply| |\r\n|\r\n|\n|\r|ab\r\n|\0|\u00ff";
        return Arbitraries.of(pieces.split("\\|")).list().ofMaxSize(40).map(list -> String.join("", list));
    }

    @Property(tries = 500)
    void anyInputHasTheSameStepsHoweverItIsSplit(
            @ForAll("inputs") String input, @ForAll @IntRange(min = 1, max = 9) int packetBytes) {
        assertThat(steps(input, packetBytes)).isEqualTo(steps(input, input.length()));
    }

    private static List<Step> steps(String input, int packetBytes) {
        Parser parser = new Parser();
        List<Step> steps = new ArrayList<>();
        for (int from = 0; from < input.length(); from += packetBytes) {
            parser.add(input.substring(from, Math.min(input.length(), from + packetBytes)));
            for (List<Step> next = parser.takeCommand(); !next.isEmpty(); next = parser.takeCommand()) {
                steps.addAll(next);
            }
        }
        return steps;
    }
}
