package io.mainstay.head.tcp;

import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.TlsKeyFiles;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.List;

/// Where a server shall listen.
///
/// @param id of its [HeadPort]
/// @param scheme of its URL
/// @param host address to bind
/// @param port 0: a free one
/// @param tls `null`: without
public record TcpPort(String id, String scheme, String host, int port, @Nullable Tls tls) {

    /// @param clientCa PEM file with the certificates that sign those of clients; `null`: no client
    ///     is asked for one
    /// @param clientCertRequired whether a client without a certificate is turned away
    /// @param protocols that a client may choose from (ALPN), the best first; empty: there is one
    public record Tls(
            TlsKeyFiles keys, @Nullable Path clientCa, boolean clientCertRequired, List<String> protocols) {

        public Tls(TlsKeyFiles keys, @Nullable Path clientCa, boolean clientCertRequired) {
            this(keys, clientCa, clientCertRequired, List.of());
        }
    }

    /// The same, where clients choose the protocol if there is TLS.
    public TcpPort withAlpn(String... protocols) {
        return tls == null
                ? this
                : new TcpPort(
                        id,
                        scheme,
                        host,
                        port,
                        new Tls(tls.keys, tls.clientCa, tls.clientCertRequired, List.of(protocols)));
    }

    /// One of a node's ports, over TLS if it is [HeadPort#tlsOnly].
    public static TcpPort of(HeadContext context, HeadPort port, String scheme) {
        TlsKeyFiles keys = context.tls();
        return new TcpPort(
                port.id(),
                scheme,
                context.host(),
                port.port(context.settings()),
                keys == null || !port.tlsOnly() ? null : new Tls(keys, null, false));
    }
}
