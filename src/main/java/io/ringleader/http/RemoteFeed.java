package io.ringleader.http;

import io.ringleader.config.HostPort;
import io.ringleader.loop.Reason;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * Passes the events of another node on to one page. If that node does not answer, the page gets a message that says so.
 */
final class RemoteFeed implements Runnable {
    /**
     * If the other node sends nothing for this long, it counts as silent. Usually it sends events five times a second.
     */
    private static final int SILENT_MILLIS = 1_000;

    private static final long PAUSE_MILLIS = 250;
    private static final int LINE_MAX_BYTES = 1 << 20;
    private static final String EVENT = "data: ";
    private static final String CLOSED = "it has closed the connection";

    private record Down(int node, String down) {}

    private final int node;
    private final HostPort address;
    private final EventStream page;
    private boolean isDown;

    RemoteFeed(int node, HostPort address, EventStream page) {
        this.node = node;
        this.address = address;
        this.page = page;
    }

    /** Runs until the page is closed. Needs a thread of its own, because it waits for the node and for the page. */
    @Override
    public void run() {
        try {
            while (page.isOpen()) {
                String reason = passOn();
                if (!isDown) {
                    isDown = true;
                    page.tell(Json.of(new Down(node, reason)));
                }
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        } catch (InterruptedException _) {
            page.close();
        }
    }

    /** Passes events on until they end, and returns the reason why they have ended. */
    private String passOn() {
        try {
            HttpURLConnection connection = connect();
            try {
                return passOn(connection);
            } finally {
                connection.disconnect(); // otherwise the connection would stay open if the node has answered 503
            }
        } catch (SocketTimeoutException _) {
            return "it does not answer";
        } catch (ConnectException _) {
            return "its HTTP port is closed";
        } catch (UnknownHostException _) {
            return "its host name is unknown";
        } catch (IOException | URISyntaxException e) {
            return Reason.of(e);
        }
    }

    private String passOn(HttpURLConnection connection) throws IOException {
        connection.connect();
        try {
            int status = connection.getResponseCode();
            return status == HttpURLConnection.HTTP_OK
                    ? passOnLines(connection.getInputStream())
                    : "its HTTP port answers with status " + status;
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (IOException _) {
            return CLOSED; // Java says "Premature EOF" or "Connection reset"
        }
    }

    private String passOnLines(InputStream body) throws IOException {
        try (InputStream in = new BufferedInputStream(body)) {
            ByteArrayOutputStream line = new ByteArrayOutputStream();
            for (int next = in.read(); next >= 0 && page.isOpen(); next = in.read()) {
                if (next == '\n') {
                    onLine(line.toString(StandardCharsets.UTF_8));
                    line.reset();
                } else if (line.size() == LINE_MAX_BYTES) {
                    return "its answer has a line of more than " + LINE_MAX_BYTES + " bytes";
                } else {
                    line.write(next);
                }
            }
            return CLOSED;
        }
    }

    private HttpURLConnection connect() throws IOException, URISyntaxException {
        URL url = new URI("http://" + address + Events.OWN).toURL();
        HttpURLConnection connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(SILENT_MILLIS);
        connection.setReadTimeout(SILENT_MILLIS);
        connection.setInstanceFollowRedirects(false);
        return connection;
    }

    private void onLine(String line) {
        if (line.startsWith(EVENT)) {
            isDown = false;
            page.tell(line.substring(EVENT.length()));
        } else if (line.startsWith(EventStream.PAST)) {
            page.tell(line.substring(EventStream.PAST.length()));
        }
    }
}
