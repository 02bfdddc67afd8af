package io.mainstay.head.gateway;

import io.mainstay.head.base.TlsKeys;
import io.mainstay.head.base.TlsPair;
import io.mainstay.platform.OperatorFile;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;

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

/// For services that speak TLS: those whose certificates the JDK trusts, and those that an operator's own authority has signed. Each is made when the first connection
/// needs it, and anew after its files have changed.
final class ServiceTls {

    private static final Logger LOG = LoggerFactory.getLogger(ServiceTls.class);

    private record Made(SslContext context, String stamp) {}

    private final @Nullable Path authorities;
    private final @Nullable Path certificates;
    private final Map<String, Made> made = new ConcurrentHashMap<>();

    /// @param authorities PEM file with further certificates to trust
    /// @param certificates folder with those that the gateway shows to services: `NAME.crt` and `NAME.key`
    ServiceTls(@Nullable Path authorities, @Nullable Path certificates) {
        this.authorities = authorities;
        this.certificates = certificates;
    }

    /// @param certificate name of the one to show; empty: none
    /// @throws IOException with a sentence that says what is wrong with it
    SslContext context(String certificate) throws IOException {
        Made present = made.get(certificate);
        if (present == null) {
            String stamp = stamp(certificate);
            SslContextBuilder builder = SslContextBuilder.forClient();
            if (authorities != null) {
                builder.trustManager(trusted(authorities));
            }
            if (!certificate.isEmpty()) {
                TlsPair pair = pair(certificate);
                builder.keyManager(pair.key(), pair.chain());
            }
            present = new Made(builder.build(), stamp);
            made.put(certificate, present);
        }
        return present.context;
    }

    /// Forgets what has changed. Connections that are open keep what they began with.
    void look() {
        made.forEach(
                (certificate, present) -> {
                    if (!present.stamp.equals(stamp(certificate))) {
                        made.remove(certificate, present);
                    }
                });
    }

    private String stamp(String certificate) {
        String stamp = authorities == null ? "" : new OperatorFile(authorities).changeStamp();
        TlsKeys files = certificate.isEmpty() ? null : files(certificate);
        return files == null
                ? stamp
                : stamp
                        + new OperatorFile(files.certificate()).changeStamp()
                        + new OperatorFile(files.key()).changeStamp();
    }

    private @Nullable TlsKeys files(String certificate) {
        return certificates == null
                ? null
                : new TlsKeys(
                        certificates.resolve(certificate + ".crt"),
                        certificates.resolve(certificate + ".key"));
    }

    private TlsPair pair(String certificate) throws IOException {
        String key = GatewayHeadFactory.SERVICE_CERTIFICATES.key();
        TlsKeys files = files(certificate);
        if (files == null) {
            throw new IOException("no " + key + " is set");
        }
        try {
            return TlsPair.read(key, key, files);
        } catch (TlsPair.Unusable unusable) {
            throw new IOException(unusable.getMessage(), unusable);
        }
    }

    private static X509Certificate[] trusted(Path authorities) throws IOException {
        List<X509Certificate> all = new ArrayList<>();
        try {
            TrustManagerFactory usual =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            usual.init((KeyStore) null);
            for (var manager : usual.getTrustManagers()) {
                if (manager instanceof X509TrustManager known) {
                    all.addAll(Arrays.asList(known.getAcceptedIssuers()));
                }
            }
            all.addAll(TlsPair.certificates(GatewayHeadFactory.SERVICE_CA.key(), authorities));
        } catch (TlsPair.Unusable unusable) {
            LOG.error("{}", unusable.getMessage());
        } catch (GeneralSecurityException broken) {
            throw new IOException(broken);
        }
        return all.toArray(X509Certificate[]::new);
    }
}
