/**
 * Measures Ringleader beside other systems on the same machine: {@code make bench}, {@code make bench-memory}. These
 * programs are no tests. They start the systems, load them with {@link io.ringleader.lab.bench}, and write tables and
 * plots.
 */
package io.ringleader.lab.compare;
