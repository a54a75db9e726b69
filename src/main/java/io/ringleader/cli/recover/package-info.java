/**
 * The command {@code recover}: lets partitions continue in place after they have lost their majority.
 *
 * <p>Read {@code RecoverCommand} first, then {@code RecoveryReport}, which is what one running node reports. From
 * these reports, {@code RecoveryPlan} decides from which replica each partition continues. Read {@code Recovery} last:
 * it asks the nodes and orders the steps.
 */
package io.ringleader.cli.recover;
