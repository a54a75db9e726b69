/**
 * The Jepsen-style suite: clients of real nodes in network namespaces, a nemesis that injects faults, and checks
 * of all answers. {@code make jepsen} runs {@link io.ringleader.lab.faults.jepsen.Jepsen}. src/lab/checks.md says what the result
 * means.
 */
package io.ringleader.lab.faults.jepsen;
