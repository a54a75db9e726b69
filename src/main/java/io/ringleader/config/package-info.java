/**
 * Reads and checks the configuration file of a cluster, and returns it as immutable records. Reports as many errors at
 * once as possible, with their lines and with what would be right. {@link io.ringleader.config.Schema} declares the
 * settings, and {@link io.ringleader.config.ClusterRecord} has the ring and the settings that the cluster replicates.
 *
 * <p>Read {@code Schema} first, with {@code Setting} and {@code Settings}. Then read {@code ConfigFile}, which reads
 * the values with {@code TableReader}, checks them with {@code Checks}, and returns a {@code ClusterConfig}.
 * {@code Limits}, {@code BudgetSizes} and {@code HeapLimits} derive the limits of a node. Read {@code ClusterRecord} last,
 * with its parts {@code RingRecord} and {@code ClusterSettings}, which an operator changes with a {@code RingOrder} and
 * a {@code SettingsOrder}.
 */
package io.ringleader.config;
