package io.mainstay.head.tcp;

import io.mainstay.common.setting.Setting;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.regex.Pattern;

/// Carries a binary protocol over WebSocket. The protocol's handlers read and write plain bytes, and each write becomes one frame.
///
/// @param paths the paths that accept an upgrade
/// @param subprotocols in order of preference; a client may also request none
/// @param allowedOrigins see [#originsSetting]
/// @param prefersText whether a write that is valid UTF-8 is sent as a text frame
public record WebSocketEndpoint(
        List<String> paths,
        List<String> subprotocols,
        List<String> allowedOrigins,
        int maxFrameBytes,
        boolean prefersText) {
    private static final Pattern LOOPBACK_ORIGIN =
            Pattern.compile("https?://(localhost|127\\.0\\.0\\.1|\\[::1])(:\\d+)?");

    /// Declares the key `<portId>.allowed-origins`.
    public static Setting originsSetting(String portId) {
        return Setting.of(
                Setting.Type.LIST,
                portId + ".allowed-origins",
                "",
                "Origins of the web pages that may connect, such as https://app.example.com, or * for all. Pages on localhost and clients without an Origin header are always allowed.");
    }

    /// Returns the connection to pass to the server in place of `protocol`.
    public TcpConnection wrap(TcpConnection protocol) {
        return new WebSocketConnection(this, protocol);
    }

    /// Returns the trust in an upgrade request, or `null` if its origin may not connect.
    @Nullable SocketTrust trustOf(HttpHeaders headers) {
        SocketTrust program =
                headers.contains("Forwarded") || headers.contains("X-Forwarded-For")
                        ? SocketTrust.CERTIFICATE
                        : SocketTrust.ADDRESS_AND_CERTIFICATE;
        String origin = headers.get(HttpHeaderNames.ORIGIN);
        if (origin == null) {
            return program;
        }
        boolean isLocal = LOOPBACK_ORIGIN.matcher(origin).matches();
        boolean isOwn = isOwnOrigin(origin, isLocal, headers.get(HttpHeaderNames.HOST, ""));
        if (isOwn && !headers.get(HttpHeaderNames.USER_AGENT, "").startsWith("Mozilla/")) {
            return program;
        }
        if (allowedOrigins.stream().anyMatch(origin::equalsIgnoreCase)) {
            return isLocal ? program : SocketTrust.CERTIFICATE;
        }
        return isLocal || isOwn || allowedOrigins.contains("*") ? SocketTrust.NONE : null;
    }

    /// Some libraries send the `Host` header as their origin. Under DNS rebinding a hostile page
    /// does the same, so a name other than localhost counts only with HTTPS.
    private static boolean isOwnOrigin(String origin, boolean isLocal, String host) {
        boolean isAddress =
                NetUtil.createByteArrayFromIpAddressString(host.replaceFirst(":\\d+$", "")) != null;
        return origin.equalsIgnoreCase("https://" + host)
                || ((isAddress || isLocal) && origin.equalsIgnoreCase("http://" + host));
    }
}
