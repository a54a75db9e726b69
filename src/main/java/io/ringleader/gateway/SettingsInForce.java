package io.ringleader.gateway;

import io.ringleader.config.Leases;
import io.ringleader.config.Setting;
import io.ringleader.config.Settings;
import io.ringleader.store.command.CachePrefixes;

/**
 * The settings of the cluster, as the parts of one node follow them now. Immutable.
 *
 * @param cached the keys whose items may be evicted
 * @param hasJoined false while a new node has only the values of its own file
 */
public record SettingsInForce(Settings values, CachePrefixes cached, Leases leases, boolean hasJoined) {
    public <T> T get(Setting<T> setting) {
        return values.get(setting);
    }
}
