package io.mainstay.head.gateway;

import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.route.Router;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandler;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;

import javax.net.ssl.SSLPeerUnverifiedException;

/// Finds the certificate that a client presented. Either this gateway verified it, or a trusted
/// proxy forwards it in `Client-Cert` (RFC 9440). The gateway forwards it to services in the same
/// header.
final class ClientCertificateResolver {

    static final String HEADER = "Client-Cert";
    private static final int MAX_CHARACTERS = 16 << 10;

    private ClientCertificateResolver() {}

    /// Returns the connection's client certificate, or `null` if it has none.
    static @Nullable X509Certificate fromConnection(ChannelPipeline pipeline) {
        SslHandler tls = pipeline.get(SslHandler.class);
        try {
            return tls != null
                            && tls.engine().getSession().getPeerCertificates()[0]
                                    instanceof X509Certificate certificate
                    ? certificate
                    : null;
        } catch (SSLPeerUnverifiedException e) {
            return null;
        }
    }

    /// Returns the client certificate that applies to a request.
    ///
    /// @param router decides which proxies are trusted
    static @Nullable X509Certificate fromRequest(
            GatewayRequest request, DownstreamClient client, Router router) {
        String header = request.fields().first(HEADER);
        if (header == null
                || header.length() > MAX_CHARACTERS
                || !header.matches(":[A-Za-z0-9+/=]+:")
                || !router.isTrustedProxy(client.address())) {
            return client.certificate();
        }
        try {
            byte[] encoded = Base64.getDecoder().decode(header.substring(1, header.length() - 1));
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(encoded));
        } catch (IllegalArgumentException | CertificateException e) {
            return client.certificate();
        }
    }

    /// Sets `Client-Cert` for the service, replacing any incoming certificate headers.
    static void writeHeader(HeaderFields fields, @Nullable X509Certificate certificate) {
        fields.remove("client-cert");
        fields.remove("client-cert-chain");
        if (certificate != null) {
            try {
                String encoded = Base64.getEncoder().encodeToString(certificate.getEncoded());
                fields.add(HEADER, ":" + encoded + ":");
            } catch (CertificateEncodingException e) {
                throw new IllegalStateException(
                        "Cannot encode a client certificate that was already parsed", e);
            }
        }
    }
}
