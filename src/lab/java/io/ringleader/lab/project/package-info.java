/**
 * The judge of the project "Write your own Raft" (src/lab/course/project). A student implements {@link
 * io.ringleader.lab.project.Rules} on a {@link io.ringleader.lab.project.Server}. {@code Schedule} draws the faults of a
 * run and checks progress, {@code Safety} checks each step, and {@code Recording} keeps the run for the picture.
 * {@code OwnRaft} lends the same servers to the project "Move the keys".
 */
package io.ringleader.lab.project;
