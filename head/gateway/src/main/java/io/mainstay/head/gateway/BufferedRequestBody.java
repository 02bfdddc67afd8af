package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.RequestBodyAccess;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.head.gateway.http1.ResponseHead;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/// The body of a request for filters that need it as a whole, before any of it goes to a service.
///
/// @param expected whether there is one, or may be
record BufferedRequestBody(
        RequestBodyBuffer body, GatewayRequest request, ResponseWriter writer, DownstreamClient client, boolean expected)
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
                // The client waits for a word that no service can say yet.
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
