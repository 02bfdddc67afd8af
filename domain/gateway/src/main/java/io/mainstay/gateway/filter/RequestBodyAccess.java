package io.mainstay.gateway.filter;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/// The body of a request, for filters that need all of it. Of the request's event loop.
public interface RequestBodyAccess {

    /// A request that has none.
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
                    // Nobody sends it.
                }
            };

    /// Whether there is one, or may be.
    boolean isExpected();

    /// All of it, once it is here; `null` in it: it is larger than that.
    CompletableFuture<byte @Nullable []> bytes(int maxBytes);

    /// Sends another one, after [#bytes] was done.
    void replace(byte[] body);
}
