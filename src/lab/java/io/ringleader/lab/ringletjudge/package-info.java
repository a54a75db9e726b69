/**
 * The judge of the project "Build Ringlet" (src/lab/course/ringlet). It reaches the student's classes only through {@link
 * io.ringleader.lab.ringletjudge.Parts}. For stages 1 to 4, a {@code Trial} draws steps, plays them in a {@code StoreRun},
 * {@code SessionsRun}, {@code RouterRun} or {@code ExpiryRun}, and shortens a failure. For stage 5, {@code JoinRun} starts
 * real {@code Nodes}.
 */
package io.ringleader.lab.ringletjudge;
