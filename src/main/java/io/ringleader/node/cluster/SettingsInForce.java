package io.ringleader.node.cluster;

import io.ringleader.config.Leases;
import io.ringleader.config.Setting;
import io.ringleader.config.Settings;
import io.ringleader.store.CachePrefixes;

/**
 * The settings of the cluster, as the parts of one node follow them now. Immutable.
 *
 * @param cached the keys whose items may be evicted
 */
public record SettingsInForce(Settings values, CachePrefixes cached, Leases leases) {
    public <T> T get(Setting<T> setting) {
        return values.get(setting);
    }
}
