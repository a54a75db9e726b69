package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.World;
import io.ringleader.lab.sim.workload.KeyGroup.Content;
import io.ringleader.loop.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads several keys as Dalli does: with a quiet {@code mg} for each key, and then {@code mn}. The request may leave in pieces. */
final class QuietRequest {
    /** A silence of this length ends a request, so the answers may show a part of a transaction. */
    private static final long SILENCE_NANOS = 50 * Clock.NANOS_PER_MILLI;

    private static final int PAUSE_MAX_MILLIS = 60;

    private static final Pattern ITEM = Pattern.compile("VA \\d+ f(\\d+) k(\\S+)\r\n(.*)");

    private final TextClient client;
    private final Consumer<Optional<Map<String, Content>>> then;
    private final Map<String, Content> found = new TreeMap<>();

    /** A long request pauses about as often as a short request. */
    private final int pauseOneIn;

    private QuietRequest(TextClient client, int keys, Consumer<Optional<Map<String, Content>>> then) {
        this.client = client;
        pauseOneIn = Math.max(3, keys - 1);
        this.then = then;
    }

    /** @param then gets the items by key. It gets nothing after an error, or if a silence may have divided the request */
    static void send(
            TextClient client,
            List<String> keys,
            World world,
            Random random,
            Consumer<Optional<Map<String, Content>>> then) {
        QuietRequest request = new QuietRequest(client, keys.size(), then);
        client.forgetGaps();
        request.sendRest(keys, world, random);
        client.expect(request::onAnswer);
    }

    private void sendRest(List<String> keys, World world, Random random) {
        if (keys.isEmpty()) {
            client.sendOnly("mn\r\n");
            return;
        }
        client.sendOnly("mg " + keys.get(0) + " v f k q\r\n");
        Runnable rest = () -> sendRest(keys.subList(1, keys.size()), world, random);
        if (random.nextInt(pauseOneIn) > 0) {
            rest.run();
        } else {
            world.after(1 + random.nextInt(PAUSE_MAX_MILLIS), rest);
        }
    }

    private void onAnswer(String answer) {
        Matcher item = ITEM.matcher(answer);
        if (item.matches()) {
            found.put(item.group(2), new Content(item.group(3), item.group(1)));
            client.expect(this::onAnswer);
        } else if (answer.equals("MN")) {
            then.accept(client.longestGapNanos() < SILENCE_NANOS ? Optional.of(found) : Optional.empty());
        } else {
            client.close();
            then.accept(Optional.empty());
        }
    }
}
