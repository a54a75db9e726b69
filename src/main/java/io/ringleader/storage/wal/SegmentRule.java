package io.ringleader.storage.wal;

/**
 * What the loader does with a segment of the write-ahead log. If the header of a segment is damaged, the node
 * refuses to start. Otherwise {@link #decide} follows this table from left to right. {@link Conditions} explains the
 * columns:
 *
 * <pre>
 *                     linked  checkpoint  last     reaches  rest  later
 *                             whole       segment  its end  zero  batch
 * MISSING_SEGMENT     no      -           -        -        -     -      refuse to start
 * CORRUPT_CHECKPOINT  yes     no          -        -        -     -      refuse to start
 * CORRUPT_CLOSED      yes     yes         no       no       -     -      refuse to start
 * CLOSED              yes     yes         no       yes      -     -      replay
 * CLEAN_TAIL          yes     yes         yes      -        yes   -      replay
 * TORN_TAIL           yes     yes         yes      -        no    no     replay, cut the tail
 * CORRUPT_MIDDLE      yes     yes         yes      -        no    yes    refuse to start
 * </pre>
 *
 * {@code NodeLoader} explains what "refuse to start" means. Why each decision is right:
 * <ul>
 *   <li>A segment gets its name after its header, its checkpoint and the bytes behind them are synced. So a crash never
 *       leaves a named file with a damaged header or checkpoint. An interrupted creation leaves a file whose name ends
 *       in {@code .tmp}, which the loader deletes.
 *   <li>Each header has the salt and the end of the previous segment. So the loader notices if a segment in the middle is
 *       missing, was swapped or was cut short. The oldest segments may be missing, because the log deletes obsolete
 *       segments. After the replay, the loader checks that no other segments are missing: the entries of each group must
 *       begin directly after its snapshot.
 *   <li>If another segment follows, its header says where the records of this segment end. All bytes up to this end
 *       were durable before the next segment was created, so damage there is corruption. Bytes behind this end were
 *       never part of the log.
 *   <li>After a power loss, the last batch of the last segment may be half written: any of its sectors may be missing.
 *       The node has not acknowledged this batch yet, so the loader cuts it off. But suppose a later batch begins behind
 *       the damage. The log begins a batch only when the previous batch is durable, so the damaged bytes were durable,
 *       and this is corruption.
 *   <li>A reused file has records of an older segment behind its end. They are not valid, so they count as a torn tail.
 * </ul>
 *
 * <p>Limit: damage to the last durable batch of the last segment looks like a half-written batch. A clean stop writes a
 * seal behind the last batch, so after a clean stop such damage is found.
 */
enum SegmentRule {
    MISSING_SEGMENT,
    CORRUPT_CHECKPOINT,
    CORRUPT_CLOSED,
    CLOSED,
    CLEAN_TAIL,
    TORN_TAIL,
    CORRUPT_MIDDLE;

    /**
     * The facts about one segment.
     *
     * @param linked whether the segment directly follows the previous segment, or is the first segment in the directory
     * @param checkpointWhole whether all records of the checkpoint, with which the segment begins, are valid
     * @param last whether no segment follows
     * @param reachesEnd whether the valid records end exactly where the header of the next segment says
     * @param restZero whether all bytes behind the valid records are zero
     * @param laterBatch whether there is a valid record header behind the first damage, and the batch of this record
     *     also began behind the damage
     */
    record Conditions(
            boolean linked,
            boolean checkpointWhole,
            boolean last,
            boolean reachesEnd,
            boolean restZero,
            boolean laterBatch) {}

    static SegmentRule decide(Conditions found) {
        if (!found.linked()) {
            return MISSING_SEGMENT;
        } else if (!found.checkpointWhole()) {
            return CORRUPT_CHECKPOINT;
        } else if (!found.last()) {
            return found.reachesEnd() ? CLOSED : CORRUPT_CLOSED;
        } else if (found.restZero()) {
            return CLEAN_TAIL;
        }
        return found.laterBatch() ? CORRUPT_MIDDLE : TORN_TAIL;
    }

    /** Whether the node must refuse to start. */
    boolean isCorruption() {
        return this != CLOSED && this != CLEAN_TAIL && this != TORN_TAIL;
    }
}
