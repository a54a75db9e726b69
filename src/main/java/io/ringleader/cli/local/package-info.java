/** The command local, which runs a cluster on one machine and supervises its processes. */
package io.ringleader.cli.local;
