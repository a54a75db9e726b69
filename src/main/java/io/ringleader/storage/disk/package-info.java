/**
 * Files as interfaces, so that the simulator can replace them, and the errors of a disk.
 *
 * <p>Read {@code Disk} and {@code DiskFile} first, then {@code FileDisk}, which makes the system calls.
 * {@code CheckedText} replaces a small file atomically.
 */
package io.ringleader.storage.disk;
