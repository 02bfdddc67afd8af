package io.mainstay.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Collection;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// Creates an `SSLContext` that trusts only the certificates in one PEM file.
public final class CaTrustLoader {

    private CaTrustLoader() {}

    /// @param option the option that named the file, for error messages
    public static SSLContext load(String option, String file) {
        return load(option, file, new KeyManager[0]);
    }

    /// @param keys supply a client certificate
    public static SSLContext load(String option, String file, KeyManager[] keys) {
        Collection<? extends Certificate> certificates;
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            certificates = CertificateFactory.getInstance("X.509").generateCertificates(in);
        } catch (IOException | GeneralSecurityException | InvalidPathException e) {
            throw invalidCaFile(option, file, e.toString(), e);
        }
        if (certificates.isEmpty()) {
            throw invalidCaFile(option, file, "the file contains no certificate", null);
        }
        try {
            return sslContext(certificates, keys);
        } catch (IOException | GeneralSecurityException e) {
            throw invalidCaFile(option, file, e.toString(), e);
        }
    }

    private static SSLContext sslContext(
            Collection<? extends Certificate> certificates, KeyManager[] keys)
            throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (Certificate certificate : certificates) {
            store.setCertificateEntry("ca-" + store.size(), certificate);
        }
        TrustManagerFactory trust =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys, trust.getTrustManagers(), null);
        return context;
    }

    private static CliException invalidCaFile(
            String option,
            String file,
            String reason,
            @org.jspecify.annotations.Nullable Exception cause) {
        String message =
                option
                        + " is \""
                        + file
                        + "\", allowed: a PEM file with certificates ("
                        + reason
                        + ")";
        return cause == null
                ? new CliException(ExitCode.USAGE, message)
                : new CliException(ExitCode.USAGE, message, cause);
    }
}
