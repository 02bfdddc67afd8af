package io.mainstay.head.base;

import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.Setting.Type;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.List;

/// The settings that decide whether client ports accept plaintext and client certificates.
/// [HeadPort.Encryption] gives their effect on each kind of port.
public final class TlsSettings {

    public static final Setting REQUIRED =
            Setting.of(
                    Type.SWITCH,
                    "tls.required",
                    "false",
                    "Requires TLS from all clients: closes the ports that serve only plaintext, and the others accept only TLS.");

    public static final Setting ALLOW_PLAINTEXT =
            Setting.of(
                    Type.SWITCH,
                    "tls.allow-plaintext",
                    "false",
                    "For a migration to TLS: the HTTP ports accept both plaintext and TLS, and the ports grpc and dtm-grpc stay in plaintext.");

    public static final Setting CLIENT_CA =
            Setting.of(
                    Type.CERTIFICATE,
                    "tls.client-ca",
                    "",
                    "PEM file with the CAs of client certificates. On every TLS port except the gateway's, such a certificate logs in as the user that it names.");
    public static final Setting LOGIN_FROM =
            Setting.choice(
                    "tls.login-from",
                    "common-name",
                    List.of("common-name", "distinguished-name"),
                    "Part of a client certificate that is the user name; applies to tls.client-ca.");

    private TlsSettings() {}

    /// Returns the file with the CAs of client certificates, or `null` to request none.
    public static @Nullable Path clientCa(SettingValues values) {
        return values.path(CLIENT_CA.key()).orElse(null);
    }

    /// Returns the part of a certificate that names its user, or `null` without a [#clientCa].
    public static @Nullable CertificateName certificateName(SettingValues values) {
        return clientCa(values) == null
                ? null
                : CertificateName.parse(values.text(LOGIN_FROM.key()));
    }

    public static boolean hasCertificate(SettingValues values) {
        return values.path("tls.certificate").isPresent();
    }

    public static boolean isRequired(SettingValues values) {
        return values.isOn(REQUIRED.key());
    }

    public static List<SettingViolation> check(SettingValues values) {
        if (isRequired(values) && !hasCertificate(values)) {
            return List.of(
                    new SettingViolation(
                            REQUIRED.key(),
                            "tls.required is true, but TLS is off: set tls.certificate and tls.key"));
        }
        if (clientCa(values) != null && !hasCertificate(values)) {
            return List.of(
                    new SettingViolation(
                            CLIENT_CA.key(),
                            "tls.client-ca is set, but TLS is off: set tls.certificate and tls.key"));
        }
        if (isRequired(values) && values.isOn(ALLOW_PLAINTEXT.key())) {
            return List.of(
                    new SettingViolation(
                            ALLOW_PLAINTEXT.key(),
                            "tls.allow-plaintext and tls.required are both true; turn one off"));
        }
        return List.of();
    }
}
