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

/// Implements [SessionLink] with RPC calls between nodes.
///
/// ```
///  0                 1              9        17
///  +-----------------+--------------+--------+------------------------
///  | isRequester (1) | conversation | number | length-prefixed frames
///  +-----------------+--------------+--------+------------------------
/// ```
/// A *conversation* is a gapless stream of one node's requests and the other's responses. `number`
/// counts the calls in each direction. A failed call or a missing number closes the conversation on
/// both nodes, and the requesting node starts a new one.
public final class RpcSessionLink implements SessionLink {

    private static final int HEADER_BYTES = 1 + 2 * Long.BYTES;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// A requesting node counts as down if nothing arrives from it for this long.
    private static final long IDLE_TIMEOUT_MS = 10_000;

    private static final ByteBuffer ACK = ByteBuffer.allocate(0);

    private final int self;
    private final PeerCalls calls;
    private final CallKind kind;
    private final LongSupplier idGenerator;
    private final LongSupplier nowMs;

    /// The conversations in which this node sends requests, by remote node.
    private final Map<Integer, Conversation> outbound = new ConcurrentHashMap<>();

    /// The conversations in which this node receives requests, by remote node.
    private final Map<Integer, Conversation> inbound = new ConcurrentHashMap<>();

    private @Nullable RemoteSessionManager remoteManager;
    private @Nullable ServedSessionManager servedManager;

    /// @param self this node, which is reached without a call
    /// @param kind a call kind that only these sessions use
    /// @param idGenerator supplies conversation ids that are unique across processes
    /// @param nowMs monotonic time
    public RpcSessionLink(
            int self,
            PeerCalls calls,
            CallKind kind,
            LongSupplier idGenerator,
            LongSupplier nowMs) {
        this.self = self;
        this.calls = calls;
        this.kind = kind;
        this.idGenerator = idGenerator;
        this.nowMs = nowMs;
    }

    /// Sends heartbeats and closes idle conversations, so that both nodes detect a failure in time.
    /// Call about once per second.
    public void tick() {
        outbound.values().forEach(conversation -> conversation.batcher.sendHeartbeat());
        long cutoffMs = nowMs.getAsLong() - IDLE_TIMEOUT_MS;
        for (Conversation conversation : inbound.values()) {
            if (conversation.lastReceivedMs < cutoffMs) {
                close(conversation);
            }
        }
    }

    /// Starts accepting calls.
    public void serve(RemoteSessionManager remoteSessions, ServedSessionManager servedSessions) {
        remoteManager = remoteSessions;
        servedManager = servedSessions;
        calls.serve(kind, this::onCall);
    }

    /// [FrameBatcher] numbers the outgoing calls; this class counts the incoming ones.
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

        /// Sends one call with a batch of frames.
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
            // Notify before a new conversation can start, and again below for sessions that used
            // this one meanwhile.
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

    @Override
    public void probe(int node, Runnable onAlive) {
        if (node == self) {
            onAlive.run();
        } else if (inbound.get(node) instanceof Conversation conversation) {
            conversation.batcher.probe(onAlive);
        }
    }

    /// Runs on the link's event loop.
    private CompletionStage<ByteBuffer> onCall(int node, ByteBuffer request) {
        boolean isRequester = request.get() == 1;
        long conversationId = request.getLong();
        long number = request.getLong();
        Conversation conversation =
                isRequester
                        ? inboundConversation(node, conversationId, number)
                        : outbound.get(node);
        if (conversation == null
                || conversation.conversationId != conversationId
                || conversation.receivedCount != number) {
            if (conversation != null && conversation.conversationId == conversationId) {
                close(conversation);
            }
            throw new IllegalStateException(
                    "The queue session conversation with this node is closed");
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

    /// Returns the conversation in which `node` sends requests. A new conversation closes the
    /// previous one.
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
