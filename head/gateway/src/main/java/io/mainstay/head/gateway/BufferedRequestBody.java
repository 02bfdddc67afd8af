package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.RequestBodyAccess;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.head.gateway.http1.ResponseHead;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/// Provides the complete request body to filters that need it before anything is sent to a service.
///
/// @param expected whether the request has, or may have, a body
record BufferedRequestBody(
        RequestBodyBuffer body,
        GatewayRequest request,
        ResponseWriter writer,
        DownstreamClient client,
        boolean expected)
        implements RequestBodyAccess {

    @Override
    public boolean isExpected() {
        return expected;
    }

    @Override
    public CompletableFuture<byte @Nullable []> bytes(int maxBytes) {
        CompletableFuture<byte @Nullable []> fullBody = body.aggregate(maxBytes);
        if (!fullBody.isDone()) {
            if (request.fields().remove("expect")) {
                // The client waits for `100 Continue`, and no service is connected yet to send it.
                writer.writeInterim(new ResponseHead(100, new HeaderFields(), 0, true, false));
            }
            client.setAutoRead(true);
        }
        return fullBody;
    }

    @Override
    public void replace(byte[] newBody) {
        body.replace(newBody);
        request.fields().set("Content-Length", Integer.toString(newBody.length));
    }
}
