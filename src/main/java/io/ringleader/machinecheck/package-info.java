/**
 * The search behind {@code io.ringleader.driver.StateMachineCheck}. A running replica uses none of it. This package is not for
 * users, and may change in any release.
 *
 * <p>Read {@code CheckSearch} first. It records a script, lets {@code CheckFaults} add a fault, and plays the steps at two machines
 * with {@code CheckReplay}. If the machines disagree, {@code CheckShrinker} finds a short list of steps that shows the mistake.
 */
package io.ringleader.machinecheck;
