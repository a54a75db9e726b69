package io.ringleader.gateway.session;

import io.ringleader.budget.Budget;
import io.ringleader.budget.Pace;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes a connection that holds memory and makes no progress, while other clients wait for this memory. */
final class SlowClientCloser {
    private static final Logger log = LoggerFactory.getLogger(SlowClientCloser.class);

    private final ClientServices services;
    private final ClientConnection client;
    private final OpenSession session;
    private final ClientBackpressure backpressure;
    private final OpenTransaction transaction;
    private final SoloCommands solo;
    private final Pace pace = new Pace();

    SlowClientCloser(
            SessionParts parts,
            OpenSession session,
            ClientBackpressure backpressure,
            OpenTransaction transaction,
            SoloCommands solo) {
        this.session = session;
        this.backpressure = backpressure;
        this.transaction = transaction;
        this.solo = solo;
        services = parts.services;
        client = parts.client;
    }

    void onOutputDrained() {
        pace.reset();
    }

    /** See {@link OpenSession#yieldMemory}. */
    void yieldMemory(long nowNanos, Budget budget) {
        if (budget == services.transactions().open) {
            checkLongGet(nowNanos);
            return;
        }
        if (transaction.isOpen() && budget != services.memory().answers) {
            transaction.get().yieldIfWaiting();
        }
        checkReplies(nowNanos, budget);
    }

    private void checkReplies(long nowNanos, Budget budget) {
        long unreadBytes = client.unreadBytes();
        if (unreadBytes == 0 || solo.isWatching() || solo.isListing()) { // watchers and lists have limits of their own
            pace.reset();
        } else if (pace.checkStalled(client.writtenBytes() - unreadBytes, nowNanos, budget)) {
            log.warn(
                    "Closing {}: it does not read its replies, and other clients wait.",
                    client.socket().remoteAddress());
            session.drop("it did not read its replies while other clients waited for memory");
        } else {
            client.socket().retryOutput();
        }
    }

    private void checkLongGet(long nowNanos) {
        LongGetMemory longGet = backpressure.longGet();
        if (longGet == null) {
            return;
        }
        long movedBytes = client.parsedBytes() + client.writtenBytes() - client.unreadBytes();
        boolean waitsForClient = !client.isStalled() || client.unreadBytes() > 0;
        if (longGet.checkStalled(waitsForClient, movedBytes, nowNanos)) {
            log.warn(
                    "Closing {}: it has stopped within a long get, and other clients wait.",
                    client.socket().remoteAddress());
            session.drop("it stopped within a long get while other clients waited for memory");
        } else {
            client.socket().retryOutput();
        }
    }
}
