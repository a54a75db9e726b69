package io.ringleader.node.replica;

import io.ringleader.gateway.routing.Router;
import io.ringleader.loop.Loop;
import io.ringleader.loop.LoopRef;
import io.ringleader.node.apply.PartitionTimes;
import io.ringleader.node.apply.ResultSender;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.node.persist.LogWriter;
import io.ringleader.node.persist.SnapshotKeeper;
import io.ringleader.storage.trash.Trash;

/**
 * The parts of the node to which the raft loop sends work.
 *
 * @param resultSender sends the results of the requests that the raft loop answers
 * @param readLoop reads old log entries from the disk
 * @param times the time of each partition, which any loop may read
 * @param trash belongs to the snapshot loop
 */
public record RaftLoopOutputs(
        LoopRef<Router> router,
        LoopRef<LogWriter> log,
        LoopRef<StoreHost> store,
        LoopRef<SnapshotKeeper> snapshots,
        Loop readLoop,
        PeerSender others,
        ResultSender resultSender,
        PartitionTimes times,
        Trash trash) {}
