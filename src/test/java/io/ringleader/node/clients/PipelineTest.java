package io.ringleader.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.BatchResult;
import io.ringleader.gateway.BatchResult.Status;
import io.ringleader.node.ClientSide;
import io.ringleader.node.ClientSide.Asked;
import io.ringleader.node.SessionHarness;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.Vote;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of one connection take effect in the order in which they were sent, even in different partitions. */
class PipelineTest extends SessionHarness {
    private static final String SET = "set FIRST 0 0 1 noreply\r\n1\r\n";

    private final String first = side.key(0, 0);
    private final String sibling = side.key(0, 1);
    private final String second = side.key(1, 0);

    /** Sends text in which words stand for keys. FIRST and SIBLING are in one partition, and SECOND is in the other. */
    private void says(String text) {
        client.says(text.replace("FIRST", first).replace("SIBLING", sibling).replace("SECOND", second));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "set SECOND 0 0 1\r\n1",
                "ms SECOND 1\r\n1",
                "delete SECOND",
                "add SECOND 0 0 1\r\n1",
                "replace SECOND 0 0 1\r\n1",
                "append SECOND 0 0 1\r\n1",
                "prepend SECOND 0 0 1\r\n1",
                "cas SECOND 0 0 1 7\r\n1",
                "incr SECOND 1",
                "decr SECOND 1",
                "touch SECOND 1",
                "gat 1 SECOND",
                "get SECOND",
                "flush_all 60",
                "set SECOND 0 -1 1\r\n1",
                "mg SECOND v",
                "mg SECOND N30 v",
                "ms SECOND 1 ME\r\n1",
                "ms SECOND 1 C7\r\n1",
                "ms SECOND 1 T-1\r\n1",
                "md SECOND",
                "ma SECOND"
            })
    void otherCommandsWaitForSetsInOtherPartitions(String command) {
        says(SET + command + "\r\n");
        Asked set = side.next();
        assertThat(set.request().partition()).isZero();
        assertThat(side.asked).as("it would overtake the set").isEmpty();
        side.answer(set, Result.STORED);
        assertThat(side.next().request().commandCount()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "delete FIRST noreply",
                "incr FIRST 1 noreply",
                "gat 1 FIRST",
                "get FIRST",
                "mg FIRST",
                "flush_all 60"
            })
    void aSetWaitsForOtherCommandsInOtherPartitions(String command) {
        says(command + "\r\nset SECOND 0 0 1\r\n1\r\n");
        int partitions = command.equals("flush_all 60") ? ClientSide.PARTITIONS : 1;
        if (command.equals("flush_all 60")) { // first a flush reads the partition with the settings
            side.answer(side.next(), Result.MISS);
        }
        assertThat(side.asked).as("the set would overtake it").hasSize(partitions);
        for (int i = 0; i < partitions; i++) {
            side.answer(side.next(), codeFor(command));
        }
        assertThat(side.next().request().partition()).isEqualTo(1);
        assertThat(client.unreadBytes()).isZero();
    }

    private static byte codeFor(String command) {
        if (command.equals("flush_all 60")) {
            return Result.OK;
        }
        return command.contains("noreply") ? Result.NOT_FOUND : Result.MISS;
    }

    @Test
    void aBinarySetWaitsForASetInAnotherPartition() {
        client.says(binary(0x11, first, 0) + binary(0x01, second, 0));
        assertThat(side.next().request().partition()).isZero();
        assertThat(side.asked).isEmpty();
    }

    /** A storage request with an empty value. */
    private static String binary(int opcode, String key, int cas) {
        return "\u0080" + (char) opcode + "\0" + (char) key.length() + "\b\0\0\0\0\0\0" + (char) (8 + key.length())
                + "\0".repeat(4 + 7) + (char) cas + "\0".repeat(8) + key;
    }

    @Test
    void writesOfOnePartitionFollowEachOtherAtOnce() {
        says(SET + "delete SIBLING\r\nincr FIRST 1\r\nset SECOND 0 0 1\r\n1\r\nset FIRST 0 0 1\r\n1\r\n");
        Asked three = side.next();
        assertThat(three.request().commandCount()).isEqualTo(3);
        assertThat(side.asked).as("a set behind a delete of another partition").isEmpty();
        side.answer(three, Result.NOT_FOUND);
        assertThat(side.asked).as("only the next set").hasSize(1);
    }

    @Test
    void keysOfOneCommandGoSideBySide() {
        says("gat 5 FIRST SECOND\r\ngat 5 FIRST\r\n");
        Asked one = side.next();
        Asked two = side.next();
        assertThat(one.request().commandCount() + two.request().commandCount()).isEqualTo(2);
    }

    @Test
    void noCommandIsExecutedBehindAnUndecidedWrite() {
        says("set FIRST 0 0 1\r\n1\r\ndelete SECOND\r\n");
        side.next();
        side.world.runMillis(2 * ClientSide.COMMAND_TIMEOUT_MILLIS);
        assertThat(client.heard()).startsWith("SERVER_ERROR outcome unknown").hasLineCount(1);
        assertThat(client.closing).isTrue();
        assertThat(side.asked)
                .allSatisfy(asked -> assertThat(asked.request().partition()).isZero());
    }

    @Test
    void aClientThatWaitsForTheAnswerKeepsItsConnection() {
        says("set FIRST 0 0 1\r\n1\r\n");
        side.next();
        side.world.runMillis(2 * ClientSide.COMMAND_TIMEOUT_MILLIS);
        assertThat(client.heard()).startsWith("SERVER_ERROR outcome unknown");
        assertThat(client.closing).isFalse();
        side.asked.clear();
        says("delete SECOND\r\n");
        side.answer(side.next(), Result.DELETED);
        assertThat(client.heard()).isEqualTo("DELETED\r\n");
    }

    @Test
    void aWriteThatWasNotAppliedHoldsNothingBack() {
        says("set FIRST 0 0 1\r\n1\r\ndelete SECOND\r\n");
        side.fail(side.next(), Status.DISK_FULL);
        side.answer(side.next(), Result.DELETED);
        assertThat(client.heard()).startsWith("SERVER_ERROR not applied").endsWith("DELETED\r\n");
        assertThat(client.closing).isFalse();
    }

    /** Lets the partition refuse the next run because of the command with this index. */
    private void refuseRun(int index) {
        refuse(side.next(), index);
    }

    private void refuse(Asked run, int index) {
        byte[] vote = {Result.VOTE, Vote.BUSY, 0, 0, 0, (byte) index};
        side.respond(BatchResult.ok(run.request().id(), 1, vote));
    }

    /** Partitions refuse all runs, for example while a backup prevents transactions. */
    @Test
    void aPipelineWithoutRunsIsNotSentWholeForEachCommand() {
        side.mayRun = true;
        String value = " 0 0 80\r\n" + "x".repeat(80) + "\r\n";
        String pipeline = ("append " + first + value + "append " + second + value).repeat(30);
        client.says(pipeline);
        long sentBytes = 0;
        while (!side.asked.isEmpty()) {
            Asked next = side.next();
            sentBytes += next.request().bytes().length;
            if (next.op() == Op.RUN) {
                refuse(next, 0);
            } else {
                side.answer(next, Result.STORED);
            }
        }
        assertThat(client.heard()).hasLineCount(60);
        assertThat(sentBytes).isLessThan(10L * pipeline.length());
    }

    @Test
    void aGetIsSentWholeEvenIfItsRunIsCut() {
        side.mayRun = true;
        says("incr FIRST 1\r\nget FIRST SIBLING\r\nincr FIRST 1\r\nget FIRST\r\nincr FIRST 1\r\n");
        refuseRun(2);
        refuseRun(2);
        side.answer(side.next(), Result.NOT_FOUND);
        assertThat(side.next().request().commandCount()).as("both keys").isEqualTo(2);
    }

    @Test
    void runsThatReadMuchAreNotSentTogether() {
        side.mayRun = true;
        String run = "incr FIRST 1\r\nget FIRST\r\n".repeat(3).replace("FIRST", first);
        client.says(run);
        side.client().says(run);
        side.client().says(run);
        refuseRun(0);
        assertThat(side.next().request().commandCount()).isEqualTo(1);
    }

    @Test
    void commandsSentBeforeAHangUpAreExecuted() {
        says(SET + "delete SECOND noreply\r\n" + SET);
        client.endsInput();
        side.answer(side.next(), Result.STORED);
        client.drains();
        side.answer(side.next(), Result.DELETED);
        assertThat(client.closing).isFalse();
        side.answer(side.next(), Result.STORED);
        assertThat(client.closing).isTrue();
    }
}
