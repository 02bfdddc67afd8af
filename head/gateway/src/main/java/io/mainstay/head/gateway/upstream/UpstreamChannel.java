package io.mainstay.head.gateway.upstream;

import io.mainstay.gateway.http.GatewayRequest;
import io.netty.buffer.ByteBuf;

/// Carries one request to a service, over an HTTP/1.1 connection or an HTTP/2 stream. Confined to
/// the client's event loop.
public interface UpstreamChannel {

    /// Options for sending a request.
    ///
    /// @param host the `Host` header for the service, or empty for the instance's own address
    /// @param chunked whether a body of unknown length follows
    /// @param upgrade whether to upgrade the connection to a WebSocket
    /// @param hasHopByHopHeaders whether the request has hop-by-hop headers
    record SendOptions(String host, boolean chunked, boolean upgrade, boolean hasHopByHopHeaders) {}

    /// Writes the request head. Nothing is sent before [#flush].
    void sendHead(GatewayRequest request, SendOptions options);

    /// @param chunk part of the request body; released once it is written
    void sendBody(ByteBuf chunk);

    /// Marks the request as complete.
    void endRequest();

    void flush();

    /// Whether more can be written without buffering too much.
    boolean isWritable();

    /// Pauses or resumes reading the response.
    void setAutoRead(boolean enabled);

    /// Closes the channel, because the response is no longer needed.
    void abort();

    /// Whether the connection served an earlier request, so that the service may have closed it
    /// since.
    boolean isReused();

    /// Switches to relaying raw bytes.
    void startTunnel();
}
