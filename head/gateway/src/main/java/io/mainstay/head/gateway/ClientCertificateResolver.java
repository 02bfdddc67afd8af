package io.mainstay.head.gateway;

import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.http.GatewayRequest;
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

/// The certificate that a client has shown: to this gateway, which has checked it, or to a trusted proxy, which tells it in `Client-Cert` (RFC 9440). Services are told the same way.
final class ClientCertificateResolver {

    static final String HEADER = "Client-Cert";
    private static final int MAX_CHARACTERS = 16 << 10;

    private ClientCertificateResolver() {}

    /// That of a connection; `null`: it has none.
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

    /// That of a request.
    ///
    /// @param router who knows trusted proxies
    static @Nullable X509Certificate fromRequest(GatewayRequest request, DownstreamClient client, Router router) {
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

    /// Tells a service, in the place of what anybody else has told.
    static void writeHeader(HeaderFields fields, @Nullable X509Certificate certificate) {
        fields.remove("client-cert");
        fields.remove("client-cert-chain");
        if (certificate != null) {
            try {
                String encoded = Base64.getEncoder().encodeToString(certificate.getEncoded());
                fields.add(HEADER, ":" + encoded + ":");
            } catch (CertificateEncodingException e) {
                throw new IllegalStateException("Cannot encode a client certificate that was already parsed", e);
            }
        }
    }
}
