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
/// @param enabledByDefault the default of `<id>.enabled`
public record HeadPort(
        String id,
        int defaultPort,
        String description,
        Encryption encryption,
        boolean enabledByDefault) {

    /// When a port uses TLS.
    public enum Encryption {
        /// Plaintext only. `tls.required` closes the port.
        NEVER,
        /// TLS only. The port opens only if a certificate is configured.
        ALWAYS,
        /// TLS once a certificate is configured. With `tls.allow-plaintext` the port keeps accepting
        /// plaintext.
        WITH_CERTIFICATE,
        /// Accepts TLS once a certificate is configured, and plaintext unless `tls.required` is set.
        OPTIONAL
    }

    public HeadPort(String id, int defaultPort, String description, Encryption encryption) {
        this(id, defaultPort, description, encryption, true);
    }

    /// Creates a plaintext port.
    public HeadPort(String id, int defaultPort, String description) {
        this(id, defaultPort, description, Encryption.NEVER);
    }

    public List<Setting> settings() {
        return List.of(
                Setting.number(
                        portKey(),
                        Integer.toString(defaultPort),
                        "",
                        0,
                        65_535,
                        "Port of the %s listener (%s); 0 picks a free port."
                                .formatted(id, description)),
                Setting.of(
                        Type.SWITCH,
                        id + ".enabled",
                        Boolean.toString(enabledByDefault),
                        "Enables the " + id + " listener."));
    }

    public String portKey() {
        return id + ".port";
    }

    /// Returns the configured port; 0 means any free port.
    public int port(SettingValues values) {
        return values.intValue(portKey());
    }

    /// Returns whether one of the port's keys is set.
    public boolean isConfigured(SettingValues values) {
        return values.isExplicitlySet(portKey()) || values.isExplicitlySet(id + ".enabled");
    }

    /// Returns whether the port is enabled, and the TLS settings let it open.
    public boolean isEnabled(SettingValues values) {
        return values.isOn(id + ".enabled")
                && switch (encryption) {
                    case NEVER -> !TlsSettings.isRequired(values);
                    case ALWAYS -> TlsSettings.hasCertificate(values);
                    case WITH_CERTIFICATE, OPTIONAL -> true;
                };
    }

    /// Returns whether the port, if it is open, serves clients that do not use TLS.
    public boolean acceptsPlaintext(SettingValues values) {
        return switch (encryption) {
            case ALWAYS -> false;
            case NEVER, OPTIONAL -> !TlsSettings.isRequired(values);
            case WITH_CERTIFICATE ->
                    !TlsSettings.hasCertificate(values)
                            || values.isOn(TlsSettings.ALLOW_PLAINTEXT.key());
        };
    }
}
