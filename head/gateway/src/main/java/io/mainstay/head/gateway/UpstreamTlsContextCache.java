package io.mainstay.head.gateway;

import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.base.TlsKeyMaterial;
import io.mainstay.platform.OperatorFile;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/// Caches the TLS contexts for connections to services. A context trusts the JDK's CAs and the
/// operator's own. It is created when a connection first needs it, and again after its files have
/// changed.
final class UpstreamTlsContextCache {

    private static final Logger LOG = LoggerFactory.getLogger(UpstreamTlsContextCache.class);

    private record CachedContext(SslContext context, String stamp) {}

    private final @Nullable Path caFile;
    private final @Nullable Path certificateDirectory;
    private final Map<String, CachedContext> contexts = new ConcurrentHashMap<>();

    /// @param caFile PEM file with additional CA certificates to trust
    /// @param certificateDirectory holds the client certificates that the gateway presents to
    ///     services: `NAME.crt` and `NAME.key`
    UpstreamTlsContextCache(@Nullable Path caFile, @Nullable Path certificateDirectory) {
        this.caFile = caFile;
        this.certificateDirectory = certificateDirectory;
    }

    /// @param certificate the name of the client certificate to present, or empty for none
    /// @throws IOException if the certificate is unusable; the message gives the reason
    SslContext context(String certificate) throws IOException {
        CachedContext cached = contexts.get(certificate);
        if (cached == null) {
            String stamp = stamp(certificate);
            SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
            if (caFile != null) {
                builder.trustManager(trustedCertificates(caFile));
            }
            if (!certificate.isEmpty()) {
                TlsKeyMaterial pair = readKeyPair(certificate);
                builder.keyManager(pair.key(), pair.chain());
            }
            cached = new CachedContext(builder.build(), stamp);
            contexts.put(certificate, cached);
        }
        return cached.context;
    }

    /// Evicts the contexts whose files have changed. Open connections keep their context.
    void evictChanged() {
        contexts.forEach(
                (certificate, cached) -> {
                    if (!cached.stamp.equals(stamp(certificate))) {
                        contexts.remove(certificate, cached);
                    }
                });
    }

    private String stamp(String certificate) {
        String stamp = caFile == null ? "" : new OperatorFile(caFile).changeStamp();
        TlsKeyFiles files = certificate.isEmpty() ? null : files(certificate);
        return files == null
                ? stamp
                : stamp
                        + new OperatorFile(files.certificate()).changeStamp()
                        + new OperatorFile(files.key()).changeStamp();
    }

    private @Nullable TlsKeyFiles files(String certificate) {
        return certificateDirectory == null
                ? null
                : new TlsKeyFiles(
                        certificateDirectory.resolve(certificate + ".crt"),
                        certificateDirectory.resolve(certificate + ".key"));
    }

    private TlsKeyMaterial readKeyPair(String certificate) throws IOException {
        String key = GatewayHeadFactory.SERVICE_CERTIFICATES.key();
        TlsKeyFiles files = files(certificate);
        if (files == null) {
            throw new IOException("the setting " + key + " is missing");
        }
        try {
            return TlsKeyMaterial.read(key, key, files);
        } catch (TlsKeyMaterial.InvalidFileException unusable) {
            throw new IOException(unusable.getMessage(), unusable);
        }
    }

    private static X509Certificate[] trustedCertificates(Path caFile) throws IOException {
        List<X509Certificate> all = new ArrayList<>();
        try {
            TrustManagerFactory defaultFactory =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            defaultFactory.init((KeyStore) null);
            for (var manager : defaultFactory.getTrustManagers()) {
                if (manager instanceof X509TrustManager trustManager) {
                    all.addAll(Arrays.asList(trustManager.getAcceptedIssuers()));
                }
            }
            all.addAll(
                    TlsKeyMaterial.readCertificates(GatewayHeadFactory.SERVICE_CA.key(), caFile));
        } catch (TlsKeyMaterial.InvalidFileException unusable) {
            LOG.error("{}", unusable.getMessage());
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
        return all.toArray(X509Certificate[]::new);
    }
}
