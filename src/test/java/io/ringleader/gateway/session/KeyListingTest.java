package io.ringleader.gateway.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.memcached.Administration;
import io.ringleader.node.SessionHarness;
import io.ringleader.node.admin.KeyDumps;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class KeyListingTest extends SessionHarness {
    private final KeyListing listing = listing();

    private KeyListing listing() {
        return new KeyListing(side.services.loop(), side.admin, client, () -> {});
    }

    /** A timer for the backup stays in the loop for an hour. It must not keep the items of the backup in memory. */
    @Test
    void aBackupThatHasEndedIsNotKeptInMemory() {
        WeakReference<Object> dump = beginBackup();
        listing.end();
        side.settle();
        System.gc();
        assertThat(dump.get()).isNull();
    }

    /** Each backup that is not read keeps old values in memory. */
    @Test
    void onlySomeBackupsMayReadAPartitionAtTheSameTime() {
        beginBackup();
        for (int i = 1; i < KeyDumps.BACKUPS_MAX; i++) {
            listing().beginBackup(new Administration.Backup(0, 1, false, Administration.Cached.NEEDED), line -> {});
        }
        assertThat(side.client().says("backup 0 1 keys\r\n").heard()).startsWith("SERVER_ERROR too many backups");
        listing.end();
        assertThat(side.client().says("backup 0 1 keys\r\n").heard())
                .startsWith("SERVER_ERROR this node has no replica");
    }

    /**
     * Some programs stop reading as soon as the received text ends in OK. So the OK must arrive together with the first
     * line.
     */
    @Test
    void theOkOfAListComesWithTheFirstLine() {
        listing.begin(line -> {});
        listing.take(new byte[0], null);
        assertThat(client.heard()).isEmpty();
        listing.take("key=a".getBytes(StandardCharsets.US_ASCII), null);
        assertThat(client.heard()).isEqualTo("OK\r\nkey=a");
    }

    private WeakReference<Object> beginBackup() {
        listing.beginBackup(new Administration.Backup(0, 1, false, Administration.Cached.NEEDED), line -> {});
        return new WeakReference<>(
                assertThat(listing).extracting("source").isNotNull().actual());
    }
}
