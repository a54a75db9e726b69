package io.ringleader.lab.bench;

/** Commands in memcached's text protocol that replace the plain gets and sets of a load. */
public sealed interface Workload permits Application, CommandMix {}
