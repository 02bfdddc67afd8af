package io.mainstay.head.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.base.TlsKeyMaterial;
import io.netty.handler.ssl.SslContext;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

/// Uses self-signed CA certificates as the client certificates.
class ClientTrustManagerTest {

    @TempDir Path directory;

    @Test
    void revokedCertificateIsRejected() throws Exception {
        TestKeys keys = new TestKeys(directory);
        X509Certificate ann = keys.generate("ann");
        X509Certificate bob = keys.generate("bob");
        Path authority = keys.certificate("ann");
        Path revoked = directory.resolve("revoked.pem");
        keys.revoke("ann", "2", revoked);
        check(authority, revoked, ann);
        assertThatThrownBy(() -> check(authority, revoked, bob))
                .isInstanceOf(CertificateException.class);
        SniCertificateStore port =
                new SniCertificateStore(
                        new TlsKeyFiles(authority, keys.key("ann")), null, authority, revoked);
        SslContext before = port.map("localhost");
        assertThat(port.reload()).isFalse();

        keys.revoke("ann", ann.getSerialNumber().toString(), revoked);
        assertThatThrownBy(() -> check(authority, revoked, ann))
                .isInstanceOf(CertificateException.class)
                .hasMessage("Certificate of CN=ann is revoked");
        assertThat(port.reload()).isTrue();
        assertThat(port.map("localhost")).isNotSameAs(before);

        keys.revoke("bob", "2", revoked);
        assertThatThrownBy(() -> check(authority, revoked, ann))
                .isInstanceOf(TlsKeyMaterial.InvalidFileException.class)
                .hasMessageStartingWith("gateway-tls.client-revoked: ")
                .hasMessageEndingWith(
                        "contains a revocation list from CN=bob, which is not a trusted CA");
    }

    private static void check(Path authority, Path revoked, X509Certificate client)
            throws Exception {
        ClientTrustManager.of(authority, revoked)
                .checkClientTrusted(new X509Certificate[] {client}, "EC");
    }
}
