/** The commands backup, verify and restore. */
package io.ringleader.cli.backup;
