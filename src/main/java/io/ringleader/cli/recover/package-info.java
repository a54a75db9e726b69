/** The command {@code recover}: lets partitions continue in place after they have lost their majority. */
package io.ringleader.cli.recover;
