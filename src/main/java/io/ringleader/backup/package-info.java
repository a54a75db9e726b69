/**
 * Reads and writes backup files, and reads the items of a stopped node for a backup. A backup is a stream of blocks,
 * and each block has a checksum.
 */
package io.ringleader.backup;
