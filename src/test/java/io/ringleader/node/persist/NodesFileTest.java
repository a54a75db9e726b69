package io.ringleader.node.persist;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodesFileTest {
    private static final String EVERY_LINE = """
            ringleader nodes, format 1
            node 1 incarnation 7 at [::1]:7001
            node 2 has memory for 4096 bytes of items
            node 2 has written log ffffffffffff0002 to segment 3 salt 000000000000000a offset 512
            this incarnation writes log 0000000000010001
            node 2 incarnation 8 caches "a%3A" "b" keeps "a%3As"
            node 3 incarnation 9 caches
            the ring has not confirmed the configuration file
            this node acts as a copy
            this is directory 8000000000010001
            """;

    @Test
    void everyKindOfLineIsWrittenAsItWasRead() {
        assertThat(NodesFile.parse(EVERY_LINE).text()).isEqualTo(EVERY_LINE);
    }

    @Test
    void aLineOfAnotherReleaseIsIgnored() {
        assertThat(NodesFile.parse(EVERY_LINE + "node 2 has 4 disks\n")).isEqualTo(NodesFile.parse(EVERY_LINE));
    }
}
