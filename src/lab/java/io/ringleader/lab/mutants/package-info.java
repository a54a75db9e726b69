/**
 * Programs that change the source of the product on purpose. {@code make mutants} and {@code make put-back} break a
 * rule, and check that a test notices it. {@code make exercise}, {@code make handout} and {@code make grade} remove a
 * rule, so that a reader can write it. {@code make play} gets its levels and incidents from here.
 */
package io.ringleader.lab.mutants;
