/**
 * What all commands share: their base class, errors, tables and progress bars.
 *
 * <p>Read {@code Subcommand} first, which is the base class, with {@code CommandFailedException}. You can read the
 * other classes in any order. {@code PlainWriter}, {@code TextTable} and {@code ProgressBar} write to the terminal,
 * {@code KeyText} turns keys into text and back, {@code Input} and {@code Spool} handle files and pipes, and
 * {@code LogSettings} sets up the log.
 */
package io.ringleader.cli.common;
