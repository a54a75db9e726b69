/**
 * Keeps flushed and removed replicas for a while, so that an operator can bring their items back.
 *
 * <p>Read {@code Trash} first, then {@code TrashFile}. {@code YieldingDisk} takes room from the trash if the disk is
 * full.
 */
package io.ringleader.storage.trash;
