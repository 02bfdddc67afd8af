package io.mainstay.head.tcp;

import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.HeadPort.Encryption;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.base.TlsSettings;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.List;

/// The address and TLS settings of a port to listen on.
///
/// @param id the id of its [HeadPort]
/// @param scheme the URL scheme
/// @param host the address to bind
/// @param port 0 for any free port
/// @param tls `null` for plain TCP
public record TcpPort(String id, String scheme, String host, int port, @Nullable Tls tls) {

    /// @param clientCa PEM file with the CAs for client certificates, or `null` to request none
    /// @param clientCertRequired whether a client without a certificate is rejected
    /// @param protocols the ALPN protocols in order of preference; empty to disable ALPN
    /// @param optional whether a client that does not start with a TLS handshake is served in plaintext
    public record Tls(
            TlsKeyFiles keys,
            @Nullable Path clientCa,
            boolean clientCertRequired,
            List<String> protocols,
            boolean optional) {

        public Tls(TlsKeyFiles keys, @Nullable Path clientCa, boolean clientCertRequired) {
            this(keys, clientCa, clientCertRequired, List.of(), false);
        }
    }

    /// Returns a copy that offers these ALPN protocols, if the port uses TLS.
    public TcpPort withAlpn(String... protocols) {
        return tls == null
                ? this
                : new TcpPort(
                        id,
                        scheme,
                        host,
                        port,
                        new Tls(
                                tls.keys,
                                tls.clientCa,
                                tls.clientCertRequired,
                                List.of(protocols),
                                tls.optional));
    }

    /// Configures one of the node's ports, with TLS as its [Encryption] says.
    public static TcpPort of(HeadContext context, HeadPort port, String scheme) {
        TlsKeyFiles keys = context.tls();
        return new TcpPort(
                port.id(),
                scheme,
                context.host(),
                port.port(context.settings()),
                keys == null || port.encryption() == Encryption.NEVER
                        ? null
                        : new Tls(
                                keys,
                                TlsSettings.clientCa(context.settings()),
                                false,
                                List.of(),
                                port.acceptsPlaintext(context.settings())));
    }
}
