/** What all commands share: their base class, errors, tables, progress bars and the version. */
package io.ringleader.cli.common;
