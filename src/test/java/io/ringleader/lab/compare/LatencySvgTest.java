package io.ringleader.lab.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.compare.LatencySvg.Curves;
import io.ringleader.lab.compare.LatencySvg.Point;
import io.ringleader.lab.compare.LatencySvg.Tails;
import java.util.List;
import org.junit.jupiter.api.Test;

class LatencySvgTest {
    private static String chartOf(Point point) {
        return LatencySvg.render(List.of(new Curves("system", List.of(point), List.of())), "method");
    }

    @Test
    void aPointLiesWhereTheLinesOfItsRateAndItsLatencyCross() {
        assertThat(chartOf(new Point(10_000, 1, 10)))
                .contains("<circle cx='242.0' cy='238.0'")
                .containsPattern("d='M242.0 70V350'.*\n.*>10,000<")
                .containsPattern("d='M62 238.0h360'.*\n.*>1 ms<");
    }

    @Test
    void aLatencyBeyondTheAxisStaysInThePicture() {
        assertThat(chartOf(new Point(1_000, 0, 60_000))).contains("points='62.0,350.0'", "points='62.0,70.0'");
    }

    @Test
    void theTailsOfAnOldBuildAreDashedInTheColourOfTheirSystem() {
        List<Double> writes = List.of(1.0, 10.0);
        List<Tails> both = List.of(new Tails("a", false, List.of(), writes), new Tails("a", true, List.of(), writes));
        String line = "points='62.0,238.0 422.0,182.0' fill='none' stroke='#2384d6' stroke-width=";
        assertThat(LatencySvg.renderTails(both, "method")).contains(line + "'2.5'/>", line + "'1.3' stroke-dasharray");
    }
}
