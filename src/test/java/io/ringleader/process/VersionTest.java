package io.ringleader.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class VersionTest {
    @Test
    void clientsSeeTheVersionOfMemcachedAndOurs() {
        assertThat(Version.forClients("1.0.0")).isEqualTo("1.6.45-ringleader-1.0.0");
        assertThat(Version.forClients("0.10.0")).isEqualTo("1.6.45-0.10.0");
    }

    /** libmemcached copies the text into a buffer of 24 bytes, with a NUL at the end. */
    @Test
    void theVersionFitsIntoTheBufferOfLibmemcached() {
        assertThat(Version.forClients("1.0.0")).hasSizeLessThan(24);
        assertThat(Version.forClients("10.20.30-SNAPSHOT")).hasSizeLessThan(24);
    }
}
