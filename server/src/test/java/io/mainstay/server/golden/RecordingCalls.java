package io.mainstay.server.golden;

import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.peer.PeerCalls;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// A fake peer: records requests, and returns the same response to each immediately.
public final class RecordingCalls implements PeerCalls {

    private final ByteBuffer response;
    private final List<ByteBuffer> requests = new ArrayList<>();
    private Handler handler;

    public RecordingCalls(ByteBuffer response) {
        this.response = response;
    }

    @Override
    public CompletionStage<ByteBuffer> call(
            int node, CallKind kind, ByteBuffer request, Duration timeout) {
        requests.add(request);
        return CompletableFuture.completedFuture(response.duplicate());
    }

    @Override
    public void serve(CallKind kind, Handler served) {
        handler = served;
    }

    public ByteBuffer lastRequest() {
        return requests.getLast();
    }

    /// Sends a request from `node` to the registered handler, and returns its response.
    public ByteBuffer receive(int node, ByteBuffer request) {
        return handler.onCall(node, request).toCompletableFuture().join();
    }
}
