/** The commands {@code keys} and {@code delete}, which show and delete the keys of a running cluster by prefix. */
package io.ringleader.cli.keys;
