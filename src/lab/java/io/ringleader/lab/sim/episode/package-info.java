/** Runs that consist of short episodes: a few commands and a few faults within milliseconds, see {@code EpisodeRun}. */
package io.ringleader.lab.sim.episode;
