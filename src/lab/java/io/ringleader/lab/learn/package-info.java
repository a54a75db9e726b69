/**
 * The programs for the course in {@code src/lab/course}: {@code make show}, {@code make exercise}, {@code make
 * handout}, {@code make grade}, and the engine of {@code make play}.
 */
package io.ringleader.lab.learn;
