package io.mainstay.head.gateway;

import io.mainstay.head.base.RevocationListReader;
import io.mainstay.head.base.TlsKeyMaterial;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/// Accepts client certificates that an operator's CA has signed and not revoked. A CRL still
/// applies after its next update was due, so the certificates in it stay revoked.
final class ClientTrustManager extends X509ExtendedTrustManager {

    private final X509ExtendedTrustManager trustedCas;
    private final List<X509CRL> crls;

    private ClientTrustManager(X509ExtendedTrustManager trustedCas, List<X509CRL> crls) {
        this.trustedCas = trustedCas;
        this.crls = crls;
    }

    /// @param trustedCas PEM file with the CA certificates
    /// @param crls PEM file with their CRLs, or `null` if nothing is revoked
    static ClientTrustManager of(Path trustedCas, @Nullable Path crls)
            throws TlsKeyMaterial.InvalidFileException {
        List<X509Certificate> certificates =
                TlsKeyMaterial.readCertificates(GatewayHeadFactory.CLIENT_CA.key(), trustedCas);
        return new ClientTrustManager(
                trustManagerFor(certificates),
                crls == null
                        ? List.of()
                        : RevocationListReader.read(
                                GatewayHeadFactory.CLIENT_REVOKED.key(), crls, certificates));
    }

    private static X509ExtendedTrustManager trustManagerFor(List<X509Certificate> certificates) {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (int i = 0; i < certificates.size(); i++) {
                store.setCertificateEntry("authority-" + i, certificates.get(i));
            }
            TrustManagerFactory factory =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            for (TrustManager manager : factory.getTrustManagers()) {
                if (manager instanceof X509ExtendedTrustManager found) {
                    return found;
                }
            }
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException(e);
        }
        throw new IllegalStateException("This JDK has no X.509 trust manager");
    }

    private void checkNotRevoked(X509Certificate[] chain) throws CertificateException {
        for (X509Certificate certificate : chain) {
            for (X509CRL crl : crls) {
                if (crl.getIssuerX500Principal().equals(certificate.getIssuerX500Principal())
                        && crl.isRevoked(certificate)) {
                    throw new CertificateException(
                            "Certificate of "
                                    + certificate.getSubjectX500Principal()
                                    + " is revoked");
                }
            }
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        trustedCas.checkClientTrusted(chain, type, engine);
        checkNotRevoked(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        trustedCas.checkClientTrusted(chain, type, socket);
        checkNotRevoked(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        trustedCas.checkClientTrusted(chain, type);
        checkNotRevoked(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        throw serverCheckUnsupported();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        throw serverCheckUnsupported();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        throw serverCheckUnsupported();
    }

    private static CertificateException serverCheckUnsupported() {
        return new CertificateException("This trust manager verifies client certificates only");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return trustedCas.getAcceptedIssuers();
    }
}
