/**
 * Commands that inspect and change a cluster: check, status, where, ring, plan, apply and log.
 *
 * <p>Read {@code StatusCommand} first, then its {@code ClusterReport} and {@code ClusterFacts}, and
 * {@code UpgradeAdvice} for {@code status --upgrade}. {@code WhereCommand} asks the nodes like {@code status}, with
 * {@code StatusOptions} and {@code StatusQuestion}, and prints a {@code KeyLocation}.
 *
 * <p>Then read {@code PlanCommand} and {@code ApplyCommand}:
 * {@code RingChange} and {@code SettingsChange} say what a file would change, and {@code Moves} says how much is left
 * to move. You can read {@code CheckCommand}, {@code RingCommand} and {@code LogCommand} in any order.
 */
package io.ringleader.cli.admin;
