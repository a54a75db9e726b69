/**
 * Programs that change the source of the product on purpose. {@code make mutants} and {@code make put-back} break a
 * rule, and check that a test notices it. Their lists are in {@code src/lab/mutants}.
 */
package io.ringleader.lab.mutants;
