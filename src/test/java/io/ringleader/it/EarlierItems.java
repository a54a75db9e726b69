package io.ringleader.it;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.browser.JsonReader;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * The items of a cluster that an earlier release has written: 600 of ten kinds, and one that was deleted. Texts are
 * Latin-1.
 */
final class EarlierItems {
    private static final int COUNT = 600;
    private static final long WRITTEN_SECONDS =
            Instant.parse("2026-12-20T16:39:00Z").getEpochSecond();
    /** After a restart, items live up to a minute longer. */
    private static final long SLACK_SECONDS = 120;

    /** @param expiresSeconds a Unix time, or 0 if the item never expires */
    private record Item(String key, String value, long flags, long expiresSeconds) {}

    private final List<Item> items = new ArrayList<>();

    private EarlierItems() {}

    /** @param file a line for each key, with the client's flags, the exptime, and the value in base64 */
    static EarlierItems read(Path file) throws IOException {
        EarlierItems read = new EarlierItems();
        Map<?, ?> json = (Map<?, ?>) JsonReader.parse(Files.readString(file));
        json.forEach((key, facts) -> {
            List<?> item = (List<?>) facts;
            read.items.add(new Item(
                    new String(((String) key).getBytes(UTF_8), ISO_8859_1),
                    new String(Base64.getDecoder().decode((String) item.get(2)), ISO_8859_1),
                    ((Number) item.get(0)).longValue(),
                    ((Number) item.get(1)).longValue()));
        });
        assertThat(read.items).hasSize(COUNT);
        return read;
    }

    /** Requires that all items are there unchanged, and that counters still count. */
    void compare(SocketClient client) throws IOException {
        for (Item item : items) {
            String[] found = client.command("mg " + item.key + " f t v").split(" ");
            assertThat(found[0]).as(item.key).isEqualTo("VA");
            assertThat(client.block(Integer.parseInt(found[1]))).as(item.key).isEqualTo(item.value);
            assertThat(client.line()).isEmpty();
            assertThat(found[2]).as(item.key).isEqualTo("f" + item.flags);
            requireTimeToLive(item, Long.parseLong(found[3].substring(1)));
            if (item.value.matches("\\d+")) {
                assertThat(client.command("incr " + item.key + " 0")).isEqualTo(item.value);
            }
        }
        assertThat(client.get("gone")).as("the deleted item").isEmpty();
    }

    /** An item never expires too early. It may live longer by the time in which no node was running. */
    private static void requireTimeToLive(Item item, long seconds) {
        if (item.expiresSeconds == 0) {
            assertThat(seconds).as(item.key).isEqualTo(-1);
            return;
        }
        long now = Math.max(WRITTEN_SECONDS, Instant.now().getEpochSecond());
        assertThat(seconds)
                .as(item.key)
                .isBetween(
                        item.expiresSeconds - now - SLACK_SECONDS,
                        item.expiresSeconds - WRITTEN_SECONDS + SLACK_SECONDS);
    }
}
