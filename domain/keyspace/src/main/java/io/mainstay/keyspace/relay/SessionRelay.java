package io.mainstay.keyspace.relay;

import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// Opens [RelayStream]s to other nodes, and accepts theirs. Thread-safe.
public final class SessionRelay {
    public static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(500);

    /// Returns the id of a new channel. The receiver chooses it, so that no late batch can reach a
    /// channel that has forgotten the earlier ones.
    static final RpcMethod<Boolean, Long> OPEN =
            new RpcMethod<>(
                    RpcMethod.Numbers.KEYSPACE_RELAY_OPEN, 1_000, FieldCodec.FLAG, FieldCodec.LONG);

    private final PeerRpc rpc;
    private final MemoryPool requests;
    private final Map<Long, RelayChannel> byId = new ConcurrentSkipListMap<>();
    private final Set<RelayChannel> accepted = ConcurrentHashMap.newKeySet();

    /// By node. Guarded by this.
    private final Map<Integer, RelayChannel> outgoing = new HashMap<>();

    /// @param requests is charged for the unsent frames of the streams that this node opens
    public SessionRelay(PeerRpc rpc, MemoryPool requests) {
        this.rpc = rpc;
        this.requests = requests;
    }

    /// @param responses is charged for the unsent frames of accepted streams
    public void start(
            LongSupplier randomIds,
            MemoryPool responses,
            Function<RelayStream, RelayStream.Receiver> acceptor) {
        rpc.serve(
                RelayChannel.BATCH,
                (_, batch, done) ->
                        done.accept(
                                byId.get(batch.channel()) instanceof RelayChannel channel
                                        && channel.onBatch(batch)));
        rpc.serve(
                OPEN,
                (node, _, done) -> {
                    long id = randomIds.getAsLong();
                    RelayChannel channel = new RelayChannel(rpc, node, responses, acceptor);
                    accepted.add(channel);
                    register(id, channel);
                    done.accept(id);
                });
    }

    private void register(long id, RelayChannel channel) {
        byId.put(id, channel);
        channel.start(id);
    }

    public RelayStream open(int node, ByteBuffer firstFrame, RelayStream.Receiver receiver) {
        return channelTo(node).open(firstFrame, receiver);
    }

    private synchronized RelayChannel channelTo(int node) {
        if (outgoing.get(node) instanceof RelayChannel open && !open.isBroken()) {
            return open;
        }
        RelayChannel channel = new RelayChannel(rpc, node, requests, null);
        outgoing.put(node, channel);
        rpc.call(node, OPEN, true, id -> register(id, channel), _ -> channel.fail());
        return channel;
    }

    /// Whether other nodes have streams to this one, or have not received all their frames.
    public boolean isServing() {
        return !accepted.stream().allMatch(RelayChannel::isIdle);
    }

    /// Call it every [#HEARTBEAT_INTERVAL].
    public void sendHeartbeats() {
        byId.values().removeIf(RelayChannel::isBroken);
        accepted.removeIf(RelayChannel::isBroken);
        byId.values().forEach(RelayChannel::flush);
    }
}
