package io.ringleader.lab.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.raft.Role;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class TraceFormatTest {
    @Test
    void everyKindOfEventHasAWord() {
        assertThat(TraceWriter.WORDS.keySet()).containsExactlyInAnyOrder(TraceEvent.class.getPermittedSubclasses());
    }

    @Test
    void aLineHasOnlyPrintableAscii() {
        assertThat(TraceWriter.line(new TraceEvent.Explanation(1, "\\ \r\t\u0000\u001f~\u007f\u2028\ud800")))
                .endsWith("text=\"\\\\ \\r\\t\\u0000\\u001f~\\u007f\\u2028\\ud800\"");
    }

    /**
     * If this test fails, the format has changed. Then change src/lab/checks.md and the number in the first line, too.
     */
    @Test
    void theLinesStayAsTheyAre() throws IOException {
        List<TraceEvent> events = List.of(
                new TraceEvent.Run(0, 42, 3, 4, 3, "swarm"),
                new TraceEvent.Life(5, 1, TraceEvent.Phase.START, ""),
                new TraceEvent.Loaded(6, 1, 0, 2, 3, 10, 1, 12),
                new TraceEvent.RoleChanged(7, 1, 0, 3, Role.PRE_CANDIDATE, 0, "heard of nobody"),
                new TraceEvent.TermChanged(8, 1, 0, 3, 1),
                new TraceEvent.Sent(9, 77, 0, 1, 2, "RequestVote", 3, "last 12@2"),
                new TraceEvent.Delivered(10, 77, 0, 1, 2, "RequestVote", 3),
                new TraceEvent.Dropped(11, 77, 0, 1, 2, "RequestVote", 3, "the link is cut"),
                new TraceEvent.Synced(12, 1, TraceEvent.NO_PARTITION, 0, "wal, 96 bytes"),
                new TraceEvent.Appended(13, 1, 0, 13, 14, 3),
                new TraceEvent.Truncated(14, 2, 0, 13),
                new TraceEvent.Committed(15, 1, 0, 13),
                new TraceEvent.Applied(16, 1, 0, 13),
                new TraceEvent.SnapshotTaken(17, 1, 0, 13, 3),
                new TraceEvent.SnapshotInstalled(18, 2, 0, 13, 3),
                new TraceEvent.LinkChanged(19, 1, 2, TraceEvent.LinkState.CUT, "one way"),
                new TraceEvent.ClockSkewed(20, 1, -500, "jump"),
                new TraceEvent.DiskFault(21, 1, "EIO"),
                new TraceEvent.Invoked(22, 1, 8, 0, "a \"key\"\n\u00ff", "set"),
                new TraceEvent.Completed(23, 1, 8, TraceEvent.NOT_KNOWN, "", true),
                new TraceEvent.Note(24, 0, "phase 2"),
                new TraceEvent.Explanation(25, "The nodes elect a leader."),
                new TraceEvent.Failed(26, "Election Safety"));

        assertThat(write(events)).isEqualTo("""
                        ringleader-trace 1
                                     0 run seed=42 nodes=3 partitions=4 replicas=3 title="swarm"
                                     5 life node=1 phase=start detail=""
                                     6 recover node=1 partition=0 term=2 vote=3 snapshotIndex=10 snapshotTerm=1 lastIndex=12
                                     7 role node=1 partition=0 term=3 role=pre-candidate leader=0 reason="heard of nobody"
                                     8 term node=1 partition=0 term=3 vote=1
                                     9 send id=77 partition=0 from=1 to=2 kind="RequestVote" term=3 summary="last 12@2"
                                    10 deliver id=77 partition=0 from=1 to=2 kind="RequestVote" term=3
                                    11 drop id=77 partition=0 from=1 to=2 kind="RequestVote" term=3 reason="the link is cut"
                                    12 sync node=1 partition=-1 index=0 what="wal, 96 bytes"
                                    13 append node=1 partition=0 fromIndex=13 toIndex=14 term=3
                                    14 truncate node=2 partition=0 fromIndex=13
                                    15 commit node=1 partition=0 index=13
                                    16 apply node=1 partition=0 index=13
                                    17 snapshot node=1 partition=0 index=13 term=3
                                    18 install node=2 partition=0 index=13 term=3
                                    19 link from=1 to=2 state=cut detail="one way"
                                    20 clock node=1 skewMillis=-500 detail="jump"
                                    21 disk node=1 fault="EIO"
                                    22 invoke client=1 operation=8 partition=0 key="a \\"key\\"\\n\\u00ff" text="set"
                                    23 complete client=1 operation=8 linearizedNanos=-1 result="" unknown=true
                                    24 note node=0 text="phase 2"
                                    25 explain text="The nodes elect a leader."
                                    26 fail message="Election Safety"
                        """);
    }

    private static String write(List<TraceEvent> events) throws IOException {
        StringBuilder text = new StringBuilder();
        TraceWriter.write(events, text);
        return text.toString();
    }
}
