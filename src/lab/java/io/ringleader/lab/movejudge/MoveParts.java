package io.ringleader.lab.movejudge;

import io.ringleader.lab.ringletjudge.Call;
import io.ringleader.lab.ringletjudge.Parts;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** Makes the parts of a student's server. The class {@code JudgedMoves} in the folder "given" implements this. */
public interface MoveParts {
    /** The reply of a group that does not serve the partition of a client's request. */
    String ELSEWHERE = "ELSEWHERE";

    /** The methods of a student's {@code Applier}. */
    record ApplierCalls(
            Function<String, CompletableFuture<String>> write,
            Function<String, CompletableFuture<String>> read,
            Runnable tick) {}

    /** The methods of a student's {@code Shards}. */
    record ShardsCalls(Machine machine, Consumer<Groups> tick) {}

    /** Returns the parts that the student has written in "Build Ringlet". */
    Parts ringlet();

    ApplierCalls applier(Raft raft, Machine machine);

    /**
     * @param owners for each partition, the group that serves it at first
     * @param propose gets the commands of the alarms
     */
    ShardsCalls shards(int group, List<Integer> owners, Parts.Clock clock, Consumer<Call> propose);
}
