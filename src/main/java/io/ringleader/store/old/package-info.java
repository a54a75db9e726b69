/** State that only stored logs and snapshots, or proxies before release 1.0.0, bring into a partition. Skip it on a first reading. */
package io.ringleader.store.old;
