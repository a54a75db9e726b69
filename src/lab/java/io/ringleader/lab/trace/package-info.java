/**
 * Traces of simulated runs: {@link io.ringleader.lab.trace.TraceEvent events}, a line of text for each, and a page
 * for a browser. Recording changes nothing in a run, and costs nothing if it is off.
 */
package io.ringleader.lab.trace;
