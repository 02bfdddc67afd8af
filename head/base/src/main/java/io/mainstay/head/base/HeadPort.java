package io.mainstay.head.base;

import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.Setting.Type;
import io.mainstay.common.setting.SettingValues;

import java.util.List;

/// A port that a head may listen on. Its keys are `<id>.port` and `<id>.enabled`.
///
/// @param id its name in keys, in the ready file and in sentences about it: lower case, words
///     joined by `-`
/// @param defaultPort where the protocol's clients look
/// @param description what it is for, a few words for the reference page
/// @param tlsOnly whether there is nothing to listen for without a certificate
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
                        "Port of the %s listener (%s); 0 picks a free port.".formatted(id, description)),
                Setting.of(
                        Type.SWITCH,
                        id + ".enabled",
                        "true",
                        "Enables the " + id + " listener."));
    }

    /// 0: a free one.
    public int port(SettingValues values) {
        return values.intValue(id + ".port");
    }

    /// Whether it is turned on, and there is a certificate if it needs one.
    public boolean isEnabled(SettingValues values) {
        return values.isOn(id + ".enabled")
                && (!tlsOnly || values.path("tls.certificate").isPresent());
    }
}
