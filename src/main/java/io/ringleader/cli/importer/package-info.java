/** The command import, which copies the items of a memcached into a cluster. */
package io.ringleader.cli.importer;
