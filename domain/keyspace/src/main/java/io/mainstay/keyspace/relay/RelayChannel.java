package io.mainstay.keyspace.relay;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Multiplexes the streams that one node has opened to another. Thread-safe.
///
/// Each end has one numbered batch in flight, and repeats it until it is acknowledged. An empty batch
/// is a heartbeat. A channel that fails breaks all its streams, and is never used again.
final class RelayChannel {
    /// @param remainingBytes those of the frame in later fragments
    record Fragment(long stream, ByteBuffer bytes, int remainingBytes) {}

    @Encoded
    record Batch(long channel, long sequence, List<Fragment> fragments) {}

    /// The response is false if the receiver has no such channel.
    static final RpcMethod<Batch, Boolean> BATCH =
            new RpcMethod<>(
                    RpcMethod.Numbers.KEYSPACE_RELAY_BATCH,
                    1_000,
                    FieldCodec.of(Batch.class),
                    FieldCodec.FLAG);

    private static final int MAX_ATTEMPTS = 5;
    private static final int MAX_BATCH_BYTES = 512 << 10;
    private static final int FRAGMENT_HEADER_BYTES = 20;
    private static final long CONGESTED_BYTES = 4 << 20;

    private record Frame(RelayStream stream, ByteBuffer bytes) {}

    private record Endpoint(RelayStream stream, RelayStream.Receiver receiver) {}

    private final PeerRpc rpc;
    private final int node;
    private final MemoryPool heap;
    private final @Nullable Function<RelayStream, RelayStream.Receiver> acceptor;

    // Guarded by this.
    private final Map<Long, Endpoint> endpoints = new LinkedHashMap<>();
    private final ArrayDeque<Frame> outbox = new ArrayDeque<>();
    private long id;
    private long lastStream;
    private long sentSequence;
    private long receivedSequence;
    private @Nullable ByteBuffer partialFrame;
    private boolean maySend;
    private volatile long queuedBytes;
    private volatile boolean isBroken;

    /// @param acceptor serves new streams; null at the end that opens them
    RelayChannel(
            PeerRpc rpc,
            int node,
            MemoryPool heap,
            @Nullable Function<RelayStream, RelayStream.Receiver> acceptor) {
        this.rpc = rpc;
        this.node = node;
        this.heap = heap;
        this.acceptor = acceptor;
    }

    synchronized void start(long assignedId) {
        id = assignedId;
        onReady();
    }

    boolean isBroken() {
        return isBroken;
    }

    boolean isCongested() {
        return queuedBytes > CONGESTED_BYTES;
    }

    synchronized boolean isIdle() {
        return isBroken || (endpoints.isEmpty() && outbox.isEmpty() && maySend);
    }

    synchronized RelayStream open(ByteBuffer firstFrame, RelayStream.Receiver receiver) {
        RelayStream stream = new RelayStream(this, ++lastStream);
        if (isBroken) {
            receiver.onBroken(0);
        } else {
            endpoints.put(stream.id, new Endpoint(stream, receiver));
            send(stream, firstFrame);
        }
        return stream;
    }

    synchronized void remove(RelayStream stream) {
        endpoints.remove(stream.id);
    }

    synchronized void send(RelayStream stream, ByteBuffer bytes) {
        if (!isBroken) {
            outbox.add(new Frame(stream, bytes));
            heap.add(bytes.remaining());
            queuedBytes = queuedBytes + bytes.remaining();
            flush();
        }
    }

    private void onReady() {
        maySend = !isBroken;
        if (!outbox.isEmpty()) {
            flush();
        }
    }

    /// Sends the next batch, even an empty one, unless one is in flight.
    synchronized void flush() {
        if (!maySend) {
            return;
        }
        maySend = false;
        boolean wasCongested = isCongested();
        List<Fragment> fragments = new ArrayList<>();
        int room = MAX_BATCH_BYTES;
        while (room > 0 && outbox.peek() instanceof Frame(RelayStream stream, ByteBuffer bytes)) {
            int length = Math.min(room, bytes.remaining());
            fragments.add(
                    new Fragment(
                            stream.id,
                            bytes.slice(bytes.position(), length),
                            bytes.remaining() - length));
            bytes.position(bytes.position() + length);
            room -= length + FRAGMENT_HEADER_BYTES;
            release(length);
            if (!bytes.hasRemaining()) {
                outbox.remove();
                stream.transmittedFrames++;
            }
        }
        if (wasCongested && !isCongested()) {
            endpoints.values().forEach(endpoint -> endpoint.receiver.onDrained());
        }
        transmit(new Batch(id, ++sentSequence, fragments), 1);
    }

    private void release(long bytes) {
        heap.release(bytes);
        queuedBytes = queuedBytes - bytes;
    }

    private void transmit(Batch batch, int attempt) {
        rpc.call(
                node,
                BATCH,
                batch,
                isAccepted -> onResult(batch, attempt, isAccepted),
                failure -> {
                    if (failure == PeerRpc.Failure.NO_RESPONSE
                            && attempt < MAX_ATTEMPTS
                            && !isBroken) {
                        transmit(batch, attempt + 1);
                    } else {
                        onResult(batch, attempt, false);
                    }
                });
    }

    private synchronized void onResult(Batch batch, int attempt, boolean isAccepted) {
        if (isAccepted) {
            onReady();
            return;
        }
        for (Fragment fragment : batch.fragments) {
            // An earlier attempt without a response may have arrived.
            if (attempt == 1
                    && fragment.remainingBytes == 0
                    && endpoints.get(fragment.stream) instanceof Endpoint endpoint) {
                endpoint.stream.transmittedFrames--;
            }
        }
        fail();
    }

    synchronized void fail() {
        isBroken = true;
        maySend = false;
        outbox.clear();
        release(queuedBytes);
        endpoints
                .values()
                .forEach(endpoint -> endpoint.receiver.onBroken(endpoint.stream.transmittedFrames));
        endpoints.clear();
    }

    /// Returns whether the batch is acknowledged.
    synchronized boolean onBatch(Batch batch) {
        if (!isBroken && batch.sequence == receivedSequence + 1) {
            receivedSequence++;
            batch.fragments.forEach(this::onFragment);
        }
        return !isBroken;
    }

    private void onFragment(Fragment fragment) {
        ByteBuffer frame =
                partialFrame != null
                        ? partialFrame
                        : ByteBuffer.allocate(fragment.bytes.remaining() + fragment.remainingBytes);
        frame.put(fragment.bytes);
        partialFrame = frame.hasRemaining() ? frame : null;
        if (acceptor != null && fragment.stream > lastStream) {
            lastStream = fragment.stream;
            RelayStream stream = new RelayStream(this, lastStream);
            endpoints.put(lastStream, new Endpoint(stream, acceptor.apply(stream)));
        }
        if (partialFrame == null && endpoints.get(fragment.stream) instanceof Endpoint endpoint) {
            endpoint.receiver.onFrame(frame.flip());
        }
    }
}
