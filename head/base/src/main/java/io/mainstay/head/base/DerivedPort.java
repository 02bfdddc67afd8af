package io.mainstay.head.base;

import io.mainstay.common.setting.SettingValues;

/// A port without keys of its own, which clients find at a fixed distance from another. It is open
/// and encrypted whenever that one is.
///
/// @param id as [HeadPort#id]
/// @param description as [HeadPort#description]
public record DerivedPort(String id, HeadPort base, int offset, String description) {

    public int defaultPort() {
        return base.defaultPort() + offset;
    }

    /// Returns the configured port; 0 if the base is any free port.
    public int port(SettingValues values) {
        int basePort = base.port(values);
        return basePort == 0 ? 0 : basePort + offset;
    }
}
