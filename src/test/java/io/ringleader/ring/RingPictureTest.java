package io.ringleader.ring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** Draws the picture of "Consistent hashing" in docs/architecture.md from real rings. */
class RingPictureTest {
    private static final int PARTITIONS = 6;
    private static final int REPLICAS = 3;
    private static final int TOKENS = 2;
    private static final double LOAD_FACTOR = 1.1;
    private static final int RADIUS = 126;
    private static final List<String> COLOURS = List.of("#1f6fb2", "#2b7d4b", "#7a4fb0", "#59636e", "#c8450c");

    private final StringBuilder svg = new StringBuilder();
    private final StringBuilder spokes = new StringBuilder();
    private final List<Point> labels = new ArrayList<>();

    @Test
    void thePictureShowsTheRealRing() throws IOException {
        add("<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 800 380' width='800'"
                + " font-family='sans-serif' font-size='14' text-anchor='middle'>");
        add("<rect width='800' height='380' fill='white'/>");
        Ring after = ring(1, 2, 3, 4, 5);
        drawCircle(after);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            drawText(440, row(partition), "P" + partition);
        }
        drawReplicas(540, "four nodes", ring(1, 2, 3, 4));
        drawReplicas(700, "node 5 has joined", after);
        add("</svg>");

        Path drawn = Files.writeString(Path.of("target/ring.svg"), svg);
        assertThat(Path.of("docs/images/ring.svg"))
                .as("Copy %s into docs/images, and check the text below the picture", drawn)
                .hasSameTextualContentAs(drawn);
    }

    private static Ring ring(Integer... nodes) {
        return Ring.build(List.of(nodes), PARTITIONS, REPLICAS, TOKENS, LOAD_FACTOR);
    }

    private void drawCircle(Ring ring) {
        add("<g transform='translate(200 190)'>");
        add("<circle r='" + RADIUS + "' fill='none' stroke='#999' stroke-width='2'/>");
        int behindLabels = svg.length();
        drawText(0, -10, "outside: tokens");
        drawText(0, 10, "inside: partitions");
        for (int node : ring.nodes()) {
            for (int token = 0; token < TOKENS; token++) {
                Point end = drawSpoke(Placement.tokenPosition(node, token), 24);
                drawNode(end.x(), end.y(), node);
            }
        }
        for (int partition = 0; partition < PARTITIONS; partition++) {
            Point end = drawSpoke(Placement.partitionPosition(partition), -24);
            drawDisc(end.x(), end.y(), "#eee");
            drawText(end.x(), end.y(), "P" + partition);
        }
        svg.insert(behindLabels, "<path stroke='#555' d='" + spokes + "'/>\n");
        add("</g>");
    }

    private void drawReplicas(int x, String title, Ring ring) {
        drawText(x, row(-1), title);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            for (int replica = 0; replica < REPLICAS; replica++) {
                drawNode(
                        x + 32 * (replica - 1),
                        row(partition),
                        ring.replicas(partition).get(replica));
            }
        }
        drawText(x, row(PARTITIONS), "at most " + ring.replicaBound() + " per node");
    }

    private static int row(int partition) {
        return 90 + 40 * partition;
    }

    /** Returns the place for the label. The spoke is twice as long if another label is in the way. */
    private Point drawSpoke(long position, int length) {
        Point from = Point.at(position, RADIUS);
        Point near = Point.at(position, RADIUS + length);
        boolean isTaken =
                labels.stream().anyMatch(label -> Math.hypot(label.x() - near.x(), label.y() - near.y()) < 18);
        Point to = isTaken ? Point.at(position, RADIUS + 2 * length) : near;
        labels.add(to);
        spokes.append(String.format(Locale.ROOT, "M%d %dL%d %d", from.x(), from.y(), to.x(), to.y()));
        return to;
    }

    private void drawNode(int x, int y, int node) {
        drawDisc(x, y, COLOURS.get(node - 1));
        add("<text x='" + x + "' y='" + y + "' dy='5' fill='white'>" + node + "</text>");
    }

    private void drawDisc(int x, int y, String colour) {
        add("<circle cx='" + x + "' cy='" + y + "' r='12' fill='" + colour + "'/>");
    }

    private void drawText(int x, int y, String text) {
        add("<text x='" + x + "' y='" + y + "' dy='5'>" + text + "</text>");
    }

    private void add(String element) {
        svg.append(element).append('\n');
    }

    private record Point(int x, int y) {
        /** Position 0 is at the top, and positions grow clockwise. */
        static Point at(long position, int radius) {
            double angle = 2 * Math.PI * (double) position / 0x1p64;
            return new Point((int) (radius * StrictMath.sin(angle)), (int) (-radius * StrictMath.cos(angle)));
        }
    }
}
