/**
 * The program {@code ringleader}. {@link io.ringleader.cli.Main} chooses a command, and the commands are in the
 * packages below. In the product, only these packages write to the terminal and start processes.
 */
package io.ringleader.cli;
