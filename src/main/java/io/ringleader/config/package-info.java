/**
 * Reads and checks the configuration file of a cluster, and returns it as immutable records. Reports as many errors at
 * once as possible, with their lines and with what would be right. {@link io.ringleader.config.Schema} declares the
 * settings, and {@link io.ringleader.config.ClusterRecord} has the ring and the settings that the cluster replicates.
 */
package io.ringleader.config;
