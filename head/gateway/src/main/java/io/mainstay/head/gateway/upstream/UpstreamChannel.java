package io.mainstay.head.gateway.upstream;

import io.mainstay.gateway.http.GatewayRequest;
import io.netty.buffer.ByteBuf;

/// The way of one request to a service. On the event loop of its client only.
public interface UpstreamChannel {

    /// How a request is sent.
    ///
    /// @param host what the service sees as `Host`; empty: its own address
    /// @param chunked whether a body of unknown length follows
    /// @param upgrade whether the connection shall become a WebSocket
    /// @param hasHopByHopHeaders whether the request has fields that end with the client's
    ///     connection
    record SendOptions(String host, boolean chunked, boolean upgrade, boolean hasHopByHopHeaders) {}

    /// Sends the head; nothing leaves before [#flush].
    void sendHead(GatewayRequest request, SendOptions options);

    /// @param chunk of the request's body; released when it is written
    void sendBody(ByteBuf chunk);

    /// The request is complete.
    void endRequest();

    void flush();

    /// Whether more can be written without filling the memory.
    boolean isWritable();

    /// Stops or goes on to read the answer.
    void setAutoRead(boolean enabled);

    /// Nobody waits for the answer any more.
    void abort();

    /// Whether another request was answered on it before, so that it may have closed meanwhile.
    boolean isReused();

    /// From now on bytes pass as they are.
    void startTunnel();
}
