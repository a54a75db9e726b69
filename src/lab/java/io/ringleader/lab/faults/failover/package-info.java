/** Measures what clients notice when nodes of a real cluster fail or are overloaded: {@code make test-failover}. */
package io.ringleader.lab.faults.failover;
