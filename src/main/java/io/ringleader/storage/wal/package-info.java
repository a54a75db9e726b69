/**
 * The write-ahead log that all Raft groups of a node share.
 *
 * <p>Read {@code WriteAheadLog} first: {@code append} buffers a record, and {@code sync} makes it durable.
 * {@code RecordFormat} and {@code SegmentHeader} have the bytes. At a start, {@code LogLoader} reads each segment
 * with {@code SegmentScan}, {@code SegmentRule} tells a torn write from damage, and {@code Replay} rebuilds the
 * groups.
 */
package io.ringleader.storage.wal;
