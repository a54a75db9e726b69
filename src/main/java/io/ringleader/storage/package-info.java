/** The files of a node: the write-ahead log, snapshots and the data directory, and their recovery after a crash. */
package io.ringleader.storage;
