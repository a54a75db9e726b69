/**
 * The program {@code ringleader}. {@link io.ringleader.cli.Main} chooses a command, and the commands are in the
 * packages below. In the product, only these packages write to the terminal and start processes.
 *
 * <p>Read {@code Main} first, then {@code ArgumentHints}, which recognizes mistakes in the arguments, and
 * {@code CommandGroups}, which arranges {@code --help}.
 * {@code VersionCommand} is a small example of a command. Then read {@code cli.common} and {@code cli.client}, which
 * the commands share, and the package of the command that you need.
 */
package io.ringleader.cli;
