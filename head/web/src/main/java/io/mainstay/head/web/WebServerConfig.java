package io.mainstay.head.web;

import io.mainstay.common.Check;
import io.mainstay.common.setting.Setting;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.base.TlsSettings;
import io.mainstay.head.base.traffic.ProtocolTraffic;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Duration;

/// The address, TLS files and limits of an HTTP listener.
///
/// @param head the head's name, as in the key `<head>.port`
/// @param host the address to bind
/// @param port 0 to 65535; 0 picks a free port
/// @param certificate PEM file with the certificate chain; set both this and `key` for TLS, or
///     neither
/// @param key PEM file with the private key
/// @param clientCa PEM file with the CAs of client certificates, or `null` to request none
/// @param tlsOptional whether a TLS port also serves clients that do not start with a TLS handshake
/// @param limits see [WebLimits]
public record WebServerConfig(
        String head,
        String host,
        int port,
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable Path clientCa,
        boolean tlsOptional,
        WebLimits limits,
        ProtocolTraffic traffic) {

    /// The node-wide body limit, for heads whose requests are small.
    public static final Setting BODY_MAX_BYTES =
            Setting.number(
                    "http.body-max-bytes",
                    "1MiB",
                    "bytes",
                    1_024,
                    64 << 20,
                    "Max size of a request body on the HTTP listeners, both as sent and after decompression.");

    public WebServerConfig {
        Check.that(port >= 0 && port <= 65_535, "%s.port is %s, allowed: 0 to 65535", head, port);
        Check.that(
                (certificate == null) == (key == null),
                "%s needs both a certificate and a key for TLS, or neither",
                head);
    }

    /// Configures one of the node's ports with the node-wide body limit.
    public static WebServerConfig of(HeadContext context, HeadPort port) {
        return of(context, port, context.settings().intValue(BODY_MAX_BYTES.key()));
    }

    /// Configures one of the node's ports with its own body limit.
    public static WebServerConfig of(HeadContext context, HeadPort port, int bodyBytes) {
        TlsKeyFiles tls = context.tls();
        return new WebServerConfig(
                port.id(),
                context.host(),
                port.port(context.settings()),
                tls == null ? null : tls.certificate(),
                tls == null ? null : tls.key(),
                TlsSettings.clientCa(context.settings()),
                port.acceptsPlaintext(context.settings()),
                WebLimits.defaults().withBodyBytes(bodyBytes),
                context.traffic(port.id()));
    }

    /// Returns the endpoint of a server with this configuration.
    ///
    /// @param boundPort the port that the server actually bound
    public Endpoint endpoint(int boundPort) {
        return new Endpoint(head, isTls() ? "https" : "http", host, boundPort);
    }

    /// Returns a configuration without TLS and with the default limits.
    public static WebServerConfig plain(String head, String host, int port) {
        return new WebServerConfig(
                head,
                host,
                port,
                null,
                null,
                null,
                false,
                WebLimits.defaults(),
                ProtocolTraffic.untracked(head));
    }

    public boolean isTls() {
        return certificate != null;
    }

    /// @param requestLineBytes the max size of method, path and query
    /// @param headerBytes the max size of all headers together
    /// @param bodyBytes the max size of a body, both as sent and after decompression
    /// @param headerTimeout the max time from the first byte to the end of the headers
    /// @param idleTimeout a connection without traffic for this long is closed
    public record WebLimits(
            int requestLineBytes,
            int headerBytes,
            int bodyBytes,
            Duration headerTimeout,
            Duration idleTimeout) {

        public static WebLimits defaults() {
            return new WebLimits(
                    8 << 10, 32 << 10, 1 << 20, Duration.ofSeconds(20), Duration.ofSeconds(120));
        }

        public WebLimits withBodyBytes(int bytes) {
            return new WebLimits(requestLineBytes, headerBytes, bytes, headerTimeout, idleTimeout);
        }

        public WebLimits withHeaderTimeout(Duration timeout) {
            return new WebLimits(requestLineBytes, headerBytes, bodyBytes, timeout, idleTimeout);
        }
    }
}
