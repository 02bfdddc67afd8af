package io.mainstay.head.base;

import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.Setting.Type;
import io.mainstay.common.setting.SettingValues;

import java.util.List;

/// A port that a head (the server for one wire protocol) may listen on. Its configuration keys are
/// `<id>.port` and `<id>.enabled`.
///
/// @param id the port's name in keys, the ready file and messages: lower-case words joined by `-`
/// @param defaultPort the protocol's well-known port
/// @param description the port's purpose in a few words, for the reference page
/// @param tlsOnly whether the port opens only if a certificate is configured
public record HeadPort(String id, int defaultPort, String description, boolean tlsOnly) {

    public HeadPort(String id, int defaultPort, String description) {
        this(id, defaultPort, description, false);
    }

    public List<Setting> settings() {
        return List.of(
                Setting.number(
                        id + ".port",
                        Integer.toString(defaultPort),
                        "",
                        0,
                        65_535,
                        "Port of the %s listener (%s); 0 picks a free port."
                                .formatted(id, description)),
                Setting.of(
                        Type.SWITCH, id + ".enabled", "true", "Enables the " + id + " listener."));
    }

    /// Returns the configured port; 0 means any free port.
    public int port(SettingValues values) {
        return values.intValue(id + ".port");
    }

    /// Returns whether the port is enabled and has a certificate if it needs one.
    public boolean isEnabled(SettingValues values) {
        return values.isOn(id + ".enabled")
                && (!tlsOnly || values.path("tls.certificate").isPresent());
    }
}
