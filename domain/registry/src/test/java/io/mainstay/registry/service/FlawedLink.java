package io.mainstay.registry.service;

import io.mainstay.kernel.question.RpcMethod;
import io.mainstay.kernel.question.RpcTransport;
import io.mainstay.registry.relay.LeaseWord;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/// The link of a node that says something else of leases than it should.
///
/// @param spoken makes of a word what is sent
record FlawedLink(RpcTransport sound, UnaryOperator<LeaseWord> spoken) implements RpcTransport {

    @Override
    public int self() {
        return sound.self();
    }

    @Override
    public Set<Integer> others() {
        return sound.others();
    }

    @Override
    public CompletionStage<ByteBuffer> call(int node, ByteBuffer request, Duration timeout) {
        int number = request.getInt(request.position());
        return sound.call(
                node,
                number == RpcMethod.Numbers.REGISTRY_HEARTBEATS ? flawed(request) : request,
                timeout);
    }

    private ByteBuffer flawed(ByteBuffer request) {
        ByteBuffer asked = request.duplicate();
        int number = asked.getInt();
        var form = LeaseTalk.WORD.requestCodec();
        ByteBuffer word = form.write(spoken.apply(form.read(asked.slice())));
        return ByteBuffer.allocate(Integer.BYTES + word.remaining())
                .putInt(number)
                .put(word)
                .flip();
    }

    @Override
    public void serve(Handler handler) {
        sound.serve(handler);
    }
}
