package io.mainstay.server.config;

import io.mainstay.common.setting.Setting;
import io.mainstay.head.base.RenewingKeyManager;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.base.TlsKeyMaterial;
import io.mainstay.head.base.TlsKeyMaterial.InvalidFileException;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/// Checks that the TLS files are usable and match each other. Otherwise a client would be the first
/// to notice.
public final class TlsFileValidator {

    private static final String CERTIFICATE_KEY = "tls.certificate";

    private TlsFileValidator() {}

    /// Returns an error message that names the configuration key and the file; empty if the files
    /// are usable.
    public static Optional<String> findProblem(TlsKeyFiles tls) {
        try {
            TlsKeyMaterial.read(CERTIFICATE_KEY, "tls.key", tls);
            return Optional.empty();
        } catch (InvalidFileException unusable) {
            return Optional.of(String.valueOf(unusable.getMessage()));
        }
    }

    /// Checks every TLS file of this configuration, including those of individual heads.
    public static Optional<String> findProblem(NodeConfig config) {
        TlsKeyFiles tls = config.tls();
        if (tls == null) {
            return Optional.empty();
        }
        Optional<String> nodeProblem = findProblem(tls);
        return nodeProblem.isPresent()
                ? nodeProblem
                : config.values().all().stream()
                        .filter(value -> value.setting().type() == Setting.Type.CERTIFICATE)
                        .filter(value -> !value.text().isEmpty())
                        .map(value -> findProblem(value.setting().key(), Path.of(value.text())))
                        .flatMap(Optional::stream)
                        .findFirst();
    }

    private static Optional<String> findProblem(String key, Path file) {
        try {
            TlsKeyMaterial.readCertificates(key, file);
            return Optional.empty();
        } catch (InvalidFileException unusable) {
            return Optional.of(String.valueOf(unusable.getMessage()));
        }
    }

    /// Returns when the node's certificate expires; empty if it cannot be read ([#findProblem]
    /// gives the reason).
    public static Optional<Instant> certificateExpiry(TlsKeyFiles tls) {
        try {
            return Optional.of(
                    TlsKeyMaterial.readCertificates(CERTIFICATE_KEY, tls.certificate())
                            .getFirst()
                            .getNotAfter()
                            .toInstant());
        } catch (InvalidFileException unusable) {
            return Optional.empty();
        }
    }

    /// Like [#certificateExpiry], for the certificate that is presented at the time of each call.
    public static Optional<Supplier<Instant>> followExpiry(TlsKeyFiles tls) {
        try {
            RenewingKeyManager keys = new RenewingKeyManager(tls);
            return Optional.of(() -> keys.certificate().getNotAfter().toInstant());
        } catch (InvalidFileException unusable) {
            return Optional.empty();
        }
    }
}
