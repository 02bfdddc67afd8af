package io.mainstay.kernel.peer;

import io.mainstay.platform.Clock;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.security.cert.X509Certificate;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/// Mutual TLS for peer connections. Both sides present a certificate from the cluster CA that names
/// their node.
final class PeerTls {

    private static final Logger LOG = LoggerFactory.getLogger(PeerTls.class);
    private static final String PROTOCOL = "TLSv1.3";

    private static final SslProvider PROVIDER = selectProvider();

    private final SslContext serverContext;
    private final SslContext clientContext;

    PeerTls(PeerKeys keys, Clock clock) throws IOException {
        PeerTrustManager trust = new PeerTrustManager(keys.trustedCas(), clock);
        try {
            // A joining node has no certificate yet. Its hello decides what it may send.
            serverContext =
                    SslContextBuilder.forServer(keys.key(), keys.certificate(), keys.authority())
                            .sslProvider(PROVIDER)
                            .protocols(PROTOCOL)
                            .trustManager(trust)
                            .clientAuth(ClientAuth.OPTIONAL)
                            .build();
            // Nodes are identified by their ids, not by their addresses.
            clientContext =
                    SslContextBuilder.forClient()
                            .keyManager(keys.key(), keys.certificate(), keys.authority())
                            .sslProvider(PROVIDER)
                            .protocols(PROTOCOL)
                            .trustManager(trust)
                            .endpointIdentificationAlgorithm("")
                            .build();
        } catch (SSLException | IllegalArgumentException e) {
            throw new IOException("Cannot use this node's peer certificate: " + e, e);
        }
    }

    /// Prefers BoringSSL, which needs a third less CPU time for large frames, and no warm-up.
    private static SslProvider selectProvider() {
        if (OpenSsl.isAvailable()) {
            return SslProvider.OPENSSL;
        }
        LOG.info(
                "Links between nodes use the JDK's TLS, because BoringSSL is not available: {}",
                OpenSsl.unavailabilityCause().getMessage());
        return SslProvider.JDK;
    }

    SslHandler serverHandler(Channel channel, PeerLimits limits) {
        return withHandshakeTimeout(serverContext.newHandler(channel.alloc()), limits);
    }

    SslHandler clientHandler(Channel channel, PeerLimits limits) {
        return withHandshakeTimeout(clientContext.newHandler(channel.alloc()), limits);
    }

    private static SslHandler withHandshakeTimeout(SslHandler handler, PeerLimits limits) {
        handler.setHandshakeTimeoutMillis(limits.handshakeTimeout().toMillis());
        return handler;
    }

    /// Returns the reason why the remote side is not the node that it claims to be. Null if it is,
    /// or if the link does not use TLS.
    static @Nullable String verifyPeer(Channel channel, String cluster, int node) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (handler == null) {
            return null;
        }
        try {
            var presented = handler.engine().getSession().getPeerCertificates()[0];
            return presented instanceof X509Certificate certificate
                            && PeerKeys.isIssuedTo(certificate, cluster, node)
                    ? null
                    : "the certificate was not issued to node " + node;
        } catch (SSLPeerUnverifiedException none) {
            return "no certificate was presented";
        }
    }
}
