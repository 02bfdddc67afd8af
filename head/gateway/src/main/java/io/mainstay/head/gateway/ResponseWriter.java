package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.DirectResponse;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.head.gateway.http1.ResponseHead;
import io.netty.buffer.ByteBuf;

/// Writes one answer in the protocol of its client.
interface ResponseWriter {

    boolean hasStarted();

    /// Of the answer; 0 before it has begun.
    int status();

    /// Whether the connection can take another request afterwards.
    boolean isKeepAlive();

    void writeInterim(ResponseHead interim);

    /// @param upstreamHead the head as the service sent it
    void writeHead(GatewayResponse response, ResponseHead upstreamHead);

    /// @param chunk released when it is written
    void writeBody(ByteBuf chunk);

    void finish(HeaderFields trailers);

    /// A whole answer of the gateway's own.
    void writeLocal(DirectResponse response);

    /// A whole answer of a service.
    default void writeFull(GatewayResponse response, byte[] body) {
        response.fields().remove("content-length");
        writeLocal(new DirectResponse(response.status(), response.fields(), body));
    }
}
