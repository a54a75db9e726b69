/** Reads the data directories of commit 6e06ac9, whose items reach this release through a backup. */
package io.ringleader.backup.old;
