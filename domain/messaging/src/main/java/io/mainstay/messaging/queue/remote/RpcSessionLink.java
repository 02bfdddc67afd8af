package io.mainstay.messaging.queue.remote;

import io.mainstay.common.Check;
import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.peer.PeerCalls;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/// [SessionLink] over the calls between nodes.
///
/// ```
///  0          1         9        17
///  +----------+---------+--------+----------------------
///  | asks (1) | talk    | number | frames with lengths
///  +----------+---------+--------+----------------------
/// ```
/// A *talk* is what a node asks another, and is told, without a gap: `number` counts the calls of each direction. A call that fails, or a number that is missing, ends the
/// talk for both, and the asking node begins another one.
public final class RpcSessionLink implements SessionLink {

    private static final int HEADER_BYTES = 1 + 2 * Long.BYTES;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// A node that asks and has not been heard for so long is gone.
    private static final long IDLE_TIMEOUT_MS = 10_000;

    private static final ByteBuffer ACK = ByteBuffer.allocate(0);

    private final int self;
    private final PeerCalls calls;
    private final CallKind kind;
    private final LongSupplier idGenerator;
    private final LongSupplier nowMs;

    /// Talks in which this node asks, by the node that is asked.
    private final Map<Integer, Conversation> outbound = new ConcurrentHashMap<>();

    /// Talks in which this node is asked, by the node that asks.
    private final Map<Integer, Conversation> inbound = new ConcurrentHashMap<>();

    private @Nullable RemoteSessionManager remoteManager;
    private @Nullable ServedSessionManager servedManager;

    /// @param self this node, which is reached without a call
    /// @param kind of calls that are these sessions' alone
    /// @param idGenerator gives each talk one that no other has, in whatever process
    /// @param nowMs monotonic
    public RpcSessionLink(
            int self, PeerCalls calls, CallKind kind, LongSupplier idGenerator, LongSupplier nowMs) {
        this.self = self;
        this.calls = calls;
        this.kind = kind;
        this.idGenerator = idGenerator;
        this.nowMs = nowMs;
    }

    /// Called every second or so: both nodes find out in time that the other is gone.
    public void tick() {
        outbound.values().forEach(conversation -> conversation.batcher.sendHeartbeat());
        long cutoffMs = nowMs.getAsLong() - IDLE_TIMEOUT_MS;
        for (Conversation conversation : inbound.values()) {
            if (conversation.lastReceivedMs < cutoffMs) {
                close(conversation);
            }
        }
    }

    /// Takes calls from here on.
    public void serve(RemoteSessionManager remoteSessions, ServedSessionManager servedSessions) {
        remoteManager = remoteSessions;
        servedManager = servedSessions;
        calls.serve(kind, this::onCall);
    }

    /// The calls of one direction are numbered by [FrameBatcher], those of the other counted here.
    private final class Conversation {
        private final int node;
        private final long conversationId;
        private final boolean isRequester;
        private final FrameBatcher batcher;
        private long receivedCount;
        private volatile long lastReceivedMs = nowMs.getAsLong();

        Conversation(int node, long conversationId, boolean isRequester) {
            this.node = node;
            this.conversationId = conversationId;
            this.isRequester = isRequester;
            this.batcher = new FrameBatcher(this::call);
        }

        /// Sends one call with all that waits.
        private CompletionStage<ByteBuffer> call(long number, ByteBuffer frames) {
            ByteBuffer request =
                    ByteBuffer.allocate(HEADER_BYTES + frames.remaining())
                            .put((byte) (isRequester ? 1 : 0))
                            .putLong(conversationId)
                            .putLong(number)
                            .put(frames)
                            .flip();
            CompletionStage<ByteBuffer> response = calls.call(node, kind, request, TIMEOUT);
            response.whenComplete(
                    (ack, failure) -> {
                        if (failure != null) {
                            close(this);
                        }
                    });
            return response;
        }
    }

    private void close(Conversation conversation) {
        Map<Integer, Conversation> conversations = conversation.isRequester ? outbound : inbound;
        if (conversations.get(conversation.node) != conversation) {
            return;
        }
        if (conversation.isRequester) {
            // Before anybody can begin another talk, and again for who went on with this one.
            Check.present(remoteManager, "sessions").onDisconnected(conversation.node);
        }
        if (!conversations.remove(conversation.node, conversation)) {
            return;
        }
        conversation.batcher.close();
        if (conversation.isRequester) {
            Check.present(remoteManager, "sessions").onDisconnected(conversation.node);
        } else {
            Check.present(servedManager, "sessions").onDisconnected(conversation.node);
        }
    }

    @Override
    public void sendRequest(int node, ByteBuffer frame) {
        if (node == self) {
            Check.present(servedManager, "sessions").onFrame(node, frame);
            return;
        }
        outbound.computeIfAbsent(node, id -> new Conversation(id, idGenerator.getAsLong(), true))
                .batcher
                .send(frame);
    }

    @Override
    public void sendResponse(int node, ByteBuffer frame) {
        if (node == self) {
            Check.present(remoteManager, "sessions").onFrame(node, frame);
            return;
        }
        Conversation conversation = inbound.get(node);
        if (conversation != null) {
            conversation.batcher.send(frame);
        }
    }

    /// The link's event loop.
    private CompletionStage<ByteBuffer> onCall(int node, ByteBuffer request) {
        boolean isRequester = request.get() == 1;
        long conversationId = request.getLong();
        long number = request.getLong();
        Conversation conversation = isRequester ? inboundConversation(node, conversationId, number) : outbound.get(node);
        if (conversation == null || conversation.conversationId != conversationId || conversation.receivedCount != number) {
            if (conversation != null && conversation.conversationId == conversationId) {
                close(conversation);
            }
            throw new IllegalStateException("The queue session conversation with this node is closed");
        }
        conversation.receivedCount++;
        conversation.lastReceivedMs = nowMs.getAsLong();
        while (request.hasRemaining()) {
            int bytes = request.getInt();
            ByteBuffer frame = request.slice(request.position(), bytes);
            request.position(request.position() + bytes);
            if (isRequester) {
                Check.present(servedManager, "sessions").onFrame(node, frame);
            } else {
                Check.present(remoteManager, "sessions").onFrame(node, frame);
            }
        }
        return CompletableFuture.completedFuture(ACK.duplicate());
    }

    /// The talk in which `node` asks; a new one ends the one before.
    private @Nullable Conversation inboundConversation(int node, long conversationId, long number) {
        Conversation known = inbound.get(node);
        if (number == 0 && (known == null || known.conversationId != conversationId)) {
            if (known != null) {
                close(known);
            }
            known = new Conversation(node, conversationId, false);
            inbound.put(node, known);
        }
        return known;
    }
}
