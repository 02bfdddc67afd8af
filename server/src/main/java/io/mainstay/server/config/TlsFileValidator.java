package io.mainstay.server.config;

import io.mainstay.common.setting.Setting;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.base.TlsKeyMaterial;
import io.mainstay.head.base.TlsKeyMaterial.InvalidFileException;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/// Whether the files of TLS can be used, and belong together. Otherwise a client would be the first to notice.
public final class TlsFileValidator {

    private static final String CERTIFICATE_KEY = "tls.certificate";

    private TlsFileValidator() {}

    /// A sentence that names the key of the configuration and the file, or nothing if all is well.
    public static Optional<String> findProblem(TlsKeyFiles tls) {
        try {
            TlsKeyMaterial.read(CERTIFICATE_KEY, "tls.key", tls);
            return Optional.empty();
        } catch (InvalidFileException unusable) {
            return Optional.of(String.valueOf(unusable.getMessage()));
        }
    }

    /// Whether every file can be used that a node of this configuration speaks TLS with, those of single heads among them.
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

    /// When the node's own certificate ends, or nothing if that cannot be read: [#findProblem] says
    /// why.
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
}
