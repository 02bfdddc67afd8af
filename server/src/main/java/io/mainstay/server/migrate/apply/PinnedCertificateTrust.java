package io.mainstay.server.migrate.apply;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/// Trusts exactly one server certificate under any host name. A node calls itself with it, because
/// its certificate need not list the address that it binds to.
final class PinnedCertificateTrust extends X509ExtendedTrustManager {
    private final Certificate pinned;

    private PinnedCertificateTrust(Certificate pinned) {
        this.pinned = pinned;
    }

    /// @param chain a PEM file whose first certificate is the server's
    static SSLContext context(Path chain) throws IOException {
        // The file may begin with the key.
        String pem = Files.readString(chain, StandardCharsets.ISO_8859_1);
        byte[] first =
                pem.substring(Math.max(0, pem.indexOf("-----BEGIN CERTIFICATE")))
                        .getBytes(StandardCharsets.ISO_8859_1);
        try {
            Certificate pinned =
                    CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(first));
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {new PinnedCertificateTrust(pinned)}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException(
                    "Cannot read the certificate " + chain + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        if (chain.length == 0 || !pinned.equals(chain[0])) {
            throw new CertificateException("The server does not present tls.certificate");
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        checkServerTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        throw new CertificateException("No client is trusted");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
