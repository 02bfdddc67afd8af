package io.mainstay.head.web;

import io.mainstay.common.Check;
import io.mainstay.common.setting.Setting;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.TlsKeyFiles;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Duration;

/// Where a head listens and what it takes.
///
/// @param head its name: the key of its port is `<head>.port`
/// @param host address to bind
/// @param port 0 to 65535; 0 takes a free one
/// @param certificate PEM file with the certificate chain; TLS is spoken if it and `key` are given, never with one alone
/// @param key PEM file with the private key (PKCS #8)
/// @param limits see [WebLimits]
public record WebServerConfig(
        String head,
        String host,
        int port,
        @Nullable Path certificate,
        @Nullable Path key,
        WebLimits limits) {

    /// A key of the node, for the heads whose requests are small.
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

    /// One of a node's ports, with the node's limit of bodies.
    public static WebServerConfig of(HeadContext context, HeadPort port) {
        return of(context, port, context.settings().intValue(BODY_MAX_BYTES.key()));
    }

    /// One of a node's ports, with a limit of its own.
    public static WebServerConfig of(HeadContext context, HeadPort port, int bodyBytes) {
        TlsKeyFiles tls = context.tls();
        return new WebServerConfig(
                port.id(),
                context.host(),
                port.port(context.settings()),
                tls == null ? null : tls.certificate(),
                tls == null ? null : tls.key(),
                WebLimits.defaults().withBodyBytes(bodyBytes));
    }

    /// What a server with this configuration listens on.
    ///
    /// @param boundPort the port that it got
    public Endpoint endpoint(int boundPort) {
        return new Endpoint(head, isTls() ? "https" : "http", host, boundPort);
    }

    /// Without TLS, with the usual limits.
    public static WebServerConfig plain(String head, String host, int port) {
        return new WebServerConfig(head, host, port, null, null, WebLimits.defaults());
    }

    public boolean isTls() {
        return certificate != null;
    }

    /// @param requestLineBytes method, path and query
    /// @param headerBytes all headers together
    /// @param bodyBytes a body as sent, and again after decompression
    /// @param headerTimeout request line and headers must be whole within this after their first
    ///     byte
    /// @param idleTimeout a connection without a byte for so long is closed
    public record WebLimits(
            int requestLineBytes, int headerBytes, int bodyBytes, Duration headerTimeout, Duration idleTimeout) {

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
