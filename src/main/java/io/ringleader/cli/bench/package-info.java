/** The command bench: the options of the load generator in {@code io.ringleader.bench}. */
package io.ringleader.cli.bench;
