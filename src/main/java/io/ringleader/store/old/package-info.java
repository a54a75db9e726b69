/** State that only stored logs and snapshots bring into a partition. Skip it on a first reading. */
package io.ringleader.store.old;
