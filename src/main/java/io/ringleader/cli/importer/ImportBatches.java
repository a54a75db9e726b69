package io.ringleader.cli.importer;

import io.ringleader.ring.Ring;
import io.ringleader.store.item.ItemRecord;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Gathers items in one batch for each partition, and gives full batches to idle workers. A worker sends all writes of a
 * batch without waiting for the replies in between. If a batch had writes to several partitions, the node would usually
 * handle one after the other, and the import would take longer. This class is not thread-safe.
 */
final class ImportBatches implements Closeable {
    private static final int BATCH_ITEMS = 200;
    private static final int BATCH_BYTES = 1 << 20;
    /**
     * When the gathered items reach this size, all batches are copied, even if none of them is full. Otherwise the
     * batches of a cluster with many partitions could fill the memory.
     */
    private static final int GATHERED_MAX_BYTES = 32 << 20;

    private final Ring ring;
    private final List<ImportWorker> workers = new ArrayList<>();
    private final BlockingQueue<ImportWorker> idle = new LinkedBlockingQueue<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicReference<IOException> failure = new AtomicReference<>();
    private final Map<Integer, Batch> gathered = new HashMap<>();
    private long gatheredBytes;

    private static final class Batch {
        final List<ItemRecord> items = new ArrayList<>();
        long bytes;
    }

    ImportBatches(Ring ring) {
        this.ring = ring;
    }

    void add(ImportWorker worker) {
        workers.add(worker);
        idle.add(worker);
    }

    /** Adds an item to the batch of its partition. If a batch is full, waits for an idle worker. */
    void add(ItemRecord item, long bytes) throws IOException, InterruptedException {
        int partition = ring.partitionOf(item.key(), 0, item.key().length);
        Batch batch = gathered.computeIfAbsent(partition, _ -> new Batch());
        batch.items.add(item);
        batch.bytes += bytes;
        gatheredBytes += bytes;
        if (batch.items.size() == BATCH_ITEMS || batch.bytes >= BATCH_BYTES) {
            copy(gathered.remove(partition));
        } else if (gatheredBytes >= GATHERED_MAX_BYTES) {
            copyGathered();
        }
    }

    private void copyGathered() throws IOException, InterruptedException {
        for (Batch batch : gathered.values()) {
            copy(batch);
        }
        gathered.clear();
    }

    private void copy(Batch batch) throws IOException, InterruptedException {
        gatheredBytes -= batch.bytes;
        ImportWorker worker = idle.take();
        if (failure.get() != null) {
            idle.add(worker); // finish() waits for all workers
            throw failure.get();
        }
        threads.execute(() -> {
            try {
                worker.copy(batch.items);
            } catch (IOException e) {
                failure.compareAndSet(null, e);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt(); // the command ends
            } finally {
                idle.add(worker);
            }
        });
    }

    /** Copies the remaining batches, and waits until all workers have finished. */
    void finish() throws IOException, InterruptedException {
        copyGathered();
        for (int i = 0; i < workers.size(); i++) {
            idle.take();
        }
        idle.addAll(workers);
        if (failure.get() != null) {
            throw failure.get();
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        workers.forEach(ImportWorker::close);
    }
}
