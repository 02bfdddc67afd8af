package io.mainstay.gateway.filter;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/// Gives filters access to the fully buffered request body. Confined to the request's event loop.
public interface RequestBodyAccess {

    /// The body of a request that has none.
    RequestBodyAccess NONE =
            new RequestBodyAccess() {
                @Override
                public boolean isExpected() {
                    return false;
                }

                @Override
                public CompletableFuture<byte @Nullable []> bytes(int maxBytes) {
                    return CompletableFuture.completedFuture(new byte[0]);
                }

                @Override
                public void replace(byte[] body) {
                    // There is no body to send.
                }
            };

    /// Returns whether the request has, or may have, a body.
    boolean isExpected();

    /// Completes with the whole body once it has arrived, or with `null` if it exceeds the limit.
    CompletableFuture<byte @Nullable []> bytes(int maxBytes);

    /// Replaces the body that is forwarded. Call it only after [#bytes] has completed.
    void replace(byte[] body);
}
