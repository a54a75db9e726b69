package io.ringleader.ring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Draws the picture of "Consistent hashing" in docs/architecture.md and the README from real rings. */
class RingPictureTest {
    private static final String KEY = "cart";
    private static final String HIGHLIGHT = "#ffd75e";
    private static final int PARTITIONS = 6;
    private static final int REPLICAS = 3;
    private static final int TOKENS = 2;
    /** With the default of 1.1, so few partitions would need {@code Placement.makeRoom}, which a reader cannot follow. */
    private static final double LOAD_FACTOR = 1.3;

    private static final int RADIUS = 126;
    private static final List<String> COLOURS = List.of("#1f6fb2", "#2b7d4b", "#7a4fb0", "#59636e", "#c8450c");

    private final StringBuilder svg = new StringBuilder();
    private final StringBuilder spokes = new StringBuilder();
    private final List<Point> labels = new ArrayList<>();

    @Test
    void thePictureShowsTheRealRing() throws IOException {
        add("<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 860 490' width='860'"
                + " font-family='sans-serif' font-size='14' text-anchor='middle'>");
        add("<rect width='860' height='490' rx='8' fill='white'/>"); // also for pages with a dark background
        Ring after = ring(1, 2, 3, 4, 5);
        byte[] key = KEY.getBytes(StandardCharsets.US_ASCII);
        int ofKey = after.partitionOf(key, 0, key.length);
        drawSteps(after, ofKey);
        drawCircle(after, ofKey);
        add("<rect x='716' y='" + (row(ofKey) - 17) + "' width='108' height='34' rx='17' fill='" + HIGHLIGHT + "'/>");
        for (int partition = 0; partition < PARTITIONS; partition++) {
            drawText(535, row(partition), "P" + partition);
        }
        drawText(680, row(-2), "the replicas of each partition, leader first");
        drawText(690, row(PARTITIONS) + 22, "So P5 now skips node 1, which is full.");
        assertThat(walk(after, 5).stream().map(Token::node)).contains(1);
        assertThat(after.replicas(5)).doesNotContain(1);
        drawReplicas(615, "four nodes", ring(1, 2, 3, 4));
        drawReplicas(770, "node 5 has joined", after);
        add("</svg>");

        Path drawn = Files.writeString(Path.of("target/ring.svg"), svg);
        assertThat(Path.of("docs/images/ring.svg"))
                .as("Copy %s into docs/images, and check the text below the picture", drawn)
                .hasSameTextualContentAs(drawn);
    }

    private static Ring ring(Integer... nodes) {
        return Ring.build(List.of(nodes), PARTITIONS, REPLICAS, TOKENS, LOAD_FACTOR);
    }

    private void drawSteps(Ring ring, int partition) {
        List<Integer> nodes = ring.replicas(partition);
        add("<g text-anchor='start' font-size='16'>");
        drawText(24, 24, "1. The key \"" + KEY + "\" hashes to partition P" + partition + ".");
        drawText(24, 48, "2. Each partition has a place on the ring. Each node has several places, its tokens.");
        drawText(
                24,
                72,
                "3. The next three nodes clockwise hold the replicas of P" + partition + ": nodes " + nodes.get(0)
                        + ", " + nodes.get(1) + " and " + nodes.get(2) + ". Node " + nodes.get(0) + " leads.");
        add("</g>");
    }

    private void drawCircle(Ring ring, int ofKey) {
        add("<g transform='translate(220 290)'>");
        List<Token> walk = walk(ring, ofKey);
        assertThat(walk.stream().map(Token::node)).containsExactlyElementsOf(ring.replicas(ofKey));
        drawArc(Placement.partitionPosition(ofKey), walk.get(REPLICAS - 1).position());
        add("<circle r='" + RADIUS + "' fill='none' stroke='#999' stroke-width='2'/>");
        int behindLabels = svg.length();
        for (Token token : tokens(ring)) {
            Point end = drawSpoke(token.position(), 24);
            drawNode(end.x(), end.y(), token.node());
            if (token.equals(walk.get(0))) {
                drawText(end.x() + 86, end.y(), "replica and <tspan font-weight='bold'>leader</tspan>");
            } else if (walk.contains(token)) {
                drawText(end.x(), end.y() + 24, "replica");
            }
        }
        for (int partition = 0; partition < PARTITIONS; partition++) {
            Point end = drawSpoke(Placement.partitionPosition(partition), -30);
            drawDisc(end.x(), end.y(), partition == ofKey ? HIGHLIGHT : "#eee");
            drawText(end.x(), end.y(), "P" + partition);
            if (partition == ofKey) {
                drawKey(end);
            }
        }
        svg.insert(behindLabels, "<path stroke='#555' d='" + spokes + "'/>\n");
        drawText(-10, 40, "inside: partitions");
        drawText(-125, -140, "outside: nodes");
        add("</g>");
    }

    private static List<Token> tokens(Ring ring) {
        List<Token> tokens = new ArrayList<>();
        for (int node : ring.nodes()) {
            for (int token = 0; token < TOKENS; token++) {
                tokens.add(new Token(node, Placement.tokenPosition(node, token)));
            }
        }
        return tokens;
    }

    /** Returns the next three tokens clockwise from the partition. */
    private static List<Token> walk(Ring ring, int partition) {
        long from = Placement.partitionPosition(partition);
        return tokens(ring).stream()
                .sorted(Comparator.comparing(token -> token.position() - from, Long::compareUnsigned))
                .limit(REPLICAS)
                .toList();
    }

    /** Draws an arrow along less than half of the ring. */
    private void drawArc(long from, long to) {
        long head = to - (1L << 59);
        add("<path d='M" + Point.at(from, RADIUS) + "A" + RADIUS + " " + RADIUS + " 0 0 1 " + Point.at(head, RADIUS)
                + "' fill='none' stroke='" + HIGHLIGHT + "' stroke-width='12'/>");
        add("<path d='M" + Point.at(head, RADIUS - 14) + "L" + Point.at(head, RADIUS + 14) + "L" + Point.at(to, RADIUS)
                + "' fill='" + HIGHLIGHT + "' stroke='" + HIGHLIGHT + "' stroke-width='2'/>");
    }

    /** Draws the key to the left of its partition, with an arrow between them. */
    private void drawKey(Point partition) {
        add("<g transform='translate(" + partition + ")'>");
        add("<rect x='-148' y='-14' width='80' height='28' rx='4' fill='" + HIGHLIGHT + "'/>");
        drawText(-108, 0, "key <tspan font-weight='bold'>" + KEY + "</tspan>");
        add("<path d='M-68 0H-16m-8 -5l8 5l-8 5' fill='none' stroke='black' stroke-width='1.5'/>");
        drawText(-44, -14, "hash");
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
        return 210 + 40 * partition;
    }

    /** Returns the place for the label. The spoke leans to the nearer side if another label is in the way. */
    private Point drawSpoke(long position, int length) {
        Point from = Point.at(position, RADIUS);
        Point to = LongStream.iterate(0, lean -> lean > 0 ? -lean : (1L << 54) - lean)
                .mapToObj(lean -> Point.at(position + lean, RADIUS + length))
                .filter(place -> labels.stream()
                        .allMatch(label -> Math.hypot(label.x() - place.x(), label.y() - place.y()) >= 27))
                .findFirst()
                .orElseThrow();
        labels.add(to);
        spokes.append("M" + from + "L" + to);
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

    private record Token(int node, long position) {}

    private record Point(int x, int y) {
        /** Position 0 is at the top, and positions grow clockwise. */
        static Point at(long position, int radius) {
            double angle = 2 * Math.PI * (double) position / 0x1p64;
            return new Point((int) (radius * StrictMath.sin(angle)), (int) (-radius * StrictMath.cos(angle)));
        }

        @Override
        public String toString() {
            return x + " " + y;
        }
    }
}
