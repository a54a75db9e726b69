package io.ringleader.store;

import io.ringleader.budget.BlockPool;

/** The two places for the blocks of a store. */
enum Pools {
    HEAP,
    DIRECT;

    /** Returns a new pool that reuses its blocks. */
    BlockPool create() {
        BlockPool pool = new BlockPool(this == DIRECT);
        pool.keepAtMost(16 << 20);
        return pool;
    }
}
