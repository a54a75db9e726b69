package io.ringleader.node.admin;

import io.ringleader.gateway.routing.ResultHandler;
import io.ringleader.gateway.routing.Router;
import io.ringleader.loop.Loop;
import io.ringleader.memcached.Failure;
import io.ringleader.node.apply.StoreHost;
import java.util.stream.IntStream;

/**
 * Waits until the replicas of this node show all writes that were acknowledged before now. A list of keys needs this,
 * because it is made from these replicas: a follower may be behind, and a transaction or run is acknowledged before its
 * partitions know that it is committed.
 *
 * <p>First this class reads a key in each partition, and so learns an index that includes all acknowledged writes. Then
 * it waits for the store. Each of the two waits has a time limit, so that an operator can still list the keys of a node
 * that has no majority.
 */
final class CatchUp implements ResultHandler {
    private static final long MAX_WAIT_NANOS = 1_000_000_000L;

    private final Router router;
    private final StoreHost store;
    private final Runnable then;
    private int missing;
    private boolean hasRead;

    private CatchUp(Router router, StoreHost store, Runnable then) {
        this.router = router;
        this.store = store;
        this.then = then;
        missing = router.partitions();
    }

    /** @param then called on the store loop */
    static void begin(Router router, StoreHost store, Loop clientLoop, Runnable then) {
        CatchUp catchUp = new CatchUp(router, store, then);
        for (int partition = 0; partition < router.partitions(); partition++) {
            router.look(partition, catchUp);
        }
        clientLoop.schedule(MAX_WAIT_NANOS, catchUp::awaitStore);
    }

    @Override
    public void onResult(boolean write, long slot, byte[] results, int offset, int end) {
        arrived();
    }

    @Override
    public void onFailure(boolean write, long slot, Failure failure) {
        arrived();
    }

    private void arrived() {
        if (--missing == 0) {
            awaitStore();
        }
    }

    private void awaitStore() {
        if (!hasRead) {
            hasRead = true;
            long[] indexes = IntStream.range(0, router.partitions())
                    .mapToLong(router.status::knownIndex)
                    .toArray();
            store.whenVisible(indexes, MAX_WAIT_NANOS, then);
        }
    }
}
