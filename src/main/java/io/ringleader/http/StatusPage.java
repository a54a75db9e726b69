package io.ringleader.http;

import io.ringleader.config.HostPort;
import io.ringleader.config.NodeConfig;
import io.ringleader.page.Page;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The page that shows the cluster. It reads events from the node that served it or, if this node dies, from another
 * node.
 */
final class StatusPage {
    private final Page page = new Page("status.html", StatusPage.class);

    HttpReply of(List<NodeConfig> nodes) {
        List<HostPort> addresses =
                nodes.stream().flatMap(node -> node.httpToReach().stream()).toList();
        StringBuilder text = new StringBuilder();
        try {
            page.write(
                    Map.of(
                            "nodes",
                            list(addresses, HostPort::toString),
                            "sources",
                            list(addresses, StatusPage::source)),
                    text);
        } catch (IOException e) {
            throw new UncheckedIOException("Writing to memory cannot fail.", e);
        }
        return new HttpReply(200, "text/html; charset=utf-8", text.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static Page.Part list(List<HostPort> addresses, Function<HostPort, String> text) {
        return out -> {
            for (HostPort address : addresses) {
                out.append(" http://").append(Page.escaped(text.apply(address)));
            }
        };
    }

    /**
     * Returns the address for a content security policy. A policy cannot name an IPv6 address, or a host with an
     * underscore. For those, it allows every host at this port.
     */
    private static String source(HostPort address) {
        return address.host().matches("[a-z0-9.-]+") ? address.toString() : "*:" + address.port();
    }
}
