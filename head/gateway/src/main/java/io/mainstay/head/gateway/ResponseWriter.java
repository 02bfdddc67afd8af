package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.DirectResponse;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.head.gateway.http1.ResponseHead;
import io.netty.buffer.ByteBuf;

/// Writes one response in the client's protocol.
interface ResponseWriter {

    boolean hasStarted();

    /// Returns the response status, or 0 before the response has started.
    int status();

    /// Whether the connection can serve another request afterwards.
    boolean isKeepAlive();

    void writeInterim(ResponseHead interim);

    /// @param upstreamHead the head as the service sent it
    void writeHead(GatewayResponse response, ResponseHead upstreamHead);

    /// @param chunk released once it is written
    void writeBody(ByteBuf chunk);

    void finish(HeaderFields trailers);

    /// Writes a complete response that the gateway generated itself.
    void writeLocal(DirectResponse response);

    /// Writes a complete response from a service.
    default void writeFull(GatewayResponse response, byte[] body) {
        response.fields().remove("content-length");
        writeLocal(new DirectResponse(response.status(), response.fields(), body));
    }
}
