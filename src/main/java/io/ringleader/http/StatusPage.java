package io.ringleader.http;

import io.ringleader.config.NodeConfig;
import io.ringleader.page.Page;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The page that shows the cluster. It reads events from the node that served it or, if this node dies, from another
 * node.
 */
final class StatusPage {
    private final Page page = new Page("status.html", StatusPage.class);

    HttpReply of(List<NodeConfig> nodes) {
        String addresses = nodes.stream()
                .flatMap(node -> node.httpToReach().stream())
                .map(address -> " http://" + address)
                .collect(Collectors.joining());
        StringBuilder text = new StringBuilder();
        try {
            page.write(Map.of("nodes", out -> out.append(Page.escaped(addresses))), text);
        } catch (IOException e) {
            throw new UncheckedIOException("Writing to memory cannot fail.", e);
        }
        return new HttpReply(200, "text/html; charset=utf-8", text.toString().getBytes(StandardCharsets.UTF_8));
    }
}
