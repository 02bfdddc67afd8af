package io.mainstay.kernel.rpc;

import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.peer.PeerCalls;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/// Carries RPCs as [PeerCalls] of one kind.
///
/// @param self the raft id of this node
/// @param members the raft ids of all nodes of the cluster; may or may not include this node
public record PeerRpcTransport(
        PeerCalls calls, CallKind kind, int self, Supplier<Set<Integer>> members)
        implements RpcTransport {

    @Override
    public Set<Integer> others() {
        Set<Integer> others = new TreeSet<>(members.get());
        others.remove(self);
        return others;
    }

    @Override
    public CompletionStage<ByteBuffer> call(int node, ByteBuffer request, Duration timeout) {
        return calls.call(node, kind, request, timeout);
    }

    @Override
    public String displayName(int node) {
        return calls.displayName(node);
    }

    @Override
    public void serve(Handler handler) {
        calls.serve(kind, handler::onRequest);
    }
}
