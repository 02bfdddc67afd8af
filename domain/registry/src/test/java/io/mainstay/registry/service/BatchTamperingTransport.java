package io.mainstay.registry.service;

import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.rpc.RpcTransport;
import io.mainstay.registry.relay.HeartbeatBatch;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/// An RPC transport that alters outgoing heartbeat batches, to plant bugs.
///
/// @param tamperer maps a batch to the one that is sent
record BatchTamperingTransport(RpcTransport delegate, UnaryOperator<HeartbeatBatch> tamperer)
        implements RpcTransport {

    @Override
    public int self() {
        return delegate.self();
    }

    @Override
    public Set<Integer> others() {
        return delegate.others();
    }

    @Override
    public CompletionStage<ByteBuffer> call(int node, ByteBuffer request, Duration timeout) {
        int number = request.getInt(request.position());
        return delegate.call(
                node,
                number == RpcMethod.Numbers.REGISTRY_HEARTBEATS ? tamper(request) : request,
                timeout);
    }

    private ByteBuffer tamper(ByteBuffer request) {
        ByteBuffer original = request.duplicate();
        int number = original.getInt();
        var codec = HeartbeatExchange.HEARTBEAT_BATCH.requestCodec();
        ByteBuffer batch = codec.encode(tamperer.apply(codec.decode(original.slice())));
        return ByteBuffer.allocate(Integer.BYTES + batch.remaining())
                .putInt(number)
                .put(batch)
                .flip();
    }

    @Override
    public void serve(Handler handler) {
        delegate.serve(handler);
    }
}
