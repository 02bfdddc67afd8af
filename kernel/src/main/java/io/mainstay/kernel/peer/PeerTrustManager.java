package io.mainstay.kernel.peer;

import io.mainstay.platform.Clock;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.stream.Collectors;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/// Verifies peer certificates by the cluster's time instead of the machine's clock. Until a starting
/// node knows that time, which takes a connection, it checks everything except the validity period.
final class PeerTrustManager extends X509ExtendedTrustManager {
    private final X509Certificate[] authorities;
    private final Clock clock;

    PeerTrustManager(X509Certificate[] authorities, Clock clock) {
        this.authorities = authorities;
        this.clock = clock;
    }

    private void verify(X509Certificate[] chain) throws CertificateException {
        try {
            PKIXParameters parameters =
                    new PKIXParameters(
                            Arrays.stream(authorities)
                                    .map(ca -> new TrustAnchor(ca, null))
                                    .collect(Collectors.toSet()));
            parameters.setRevocationEnabled(false);
            parameters.setDate(
                    clock.isTrusted()
                            ? Date.from(Instant.ofEpochMilli(clock.wallMs()))
                            : chain[0].getNotBefore());
            CertPathValidator.getInstance("PKIX")
                    .validate(
                            CertificateFactory.getInstance("X.509")
                                    .generateCertPath(List.of(chain[0])),
                            parameters);
        } catch (GeneralSecurityException e) {
            throw new CertificateException(e.getMessage(), e);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        verify(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        verify(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        verify(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        verify(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        verify(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        verify(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.clone();
    }
}
