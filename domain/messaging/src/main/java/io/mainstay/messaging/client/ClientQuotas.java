package io.mainstay.messaging.client;

import io.mainstay.common.memory.JvmMemory;
import io.mainstay.common.memory.MemoryAccount;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.messaging.api.MessagingProtocol;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.UserLimit;
import io.mainstay.messaging.api.VhostLimit;
import io.mainstay.messaging.api.VhostView;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/// Counts open connections and channels and enforces the limits per node, virtual host and user.
/// Lowering a limit closes nothing. Thread-safe: a single lock is held for a few lookups when a
/// connection or channel opens or closes.
public final class ClientQuotas {

    /// Maximum number of publishes and settlements in a transaction.
    public static final int TRANSACTION_ITEMS = 65_536;

    public static final long MAX_PENDING_BYTES = 16L << 20;
    private static final long MIN_PENDING_BYTES = 64 << 10;
    private static final long FEW_PENDING_BYTES = 8 << 10;

    /// More than any ack, and less than the first read from a socket.
    private static final long MIN_MESSAGE_BYTES = 1 << 10;

    private static final long MIN_OUTPUT_BYTES = 16 << 10;

    private static final long NODE_MAX_OUTPUT_BYTES = JvmMemory.current().directBytes() / 8;

    private final MemoryTree memory;
    private final MemoryPool pendingPublishes;
    private final MemoryPool waitingInput;
    private final int maxConnections;
    private final Map<String, Integer> byVhost = new HashMap<>();
    private final Map<String, Integer> byUser = new HashMap<>();
    private final Map<String, Integer> channelsByUser = new HashMap<>();
    private volatile int connections;

    /// @param maxConnections the connection limit of the node
    public ClientQuotas(int maxConnections, MemoryTree memory) {
        this.memory = memory;
        this.pendingPublishes = memory.pool(PoolKind.QUEUE_PUBLISHES);
        this.waitingInput = memory.pool(PoolKind.QUEUE_WAITING);
        this.maxConnections = maxConnections;
    }

    /// Counts a new connection until [#releaseConnection] is called.
    ///
    /// @throws E if a limit is reached; nothing is counted then
    synchronized <E extends Exception> void acquireConnection(
            String user, VhostView vhost, TopologyView view, ClientErrors<E> errors) throws E {
        if (connections >= maxConnections) {
            throw limitReached(
                    errors,
                    "connection refused: node connection limit (%s) is reached",
                    maxConnections);
        }
        long vhostLimit = vhost.effectiveLimit(VhostLimit.MAX_CONNECTIONS);
        if (byVhost.getOrDefault(vhost.name(), 0) >= vhostLimit) {
            throw limitReached(
                    errors,
                    "access to vhost '%s' refused for user '%s': connection limit (%s) is reached",
                    vhost.name(),
                    user,
                    vhostLimit);
        }
        long userLimit = view.effectiveLimit(user, UserLimit.MAX_CONNECTIONS);
        if (byUser.getOrDefault(user, 0) >= userLimit) {
            throw limitReached(
                    errors,
                    "connection refused for user '%s': user connection limit (%s) is reached",
                    user,
                    userLimit);
        }
        connections = connections + 1;
        add(byVhost, vhost.name(), 1);
        add(byUser, user, 1);
    }

    /// Releases a connection. Its channels are released separately.
    synchronized void releaseConnection(String user, String vhost) {
        connections = connections - 1;
        add(byVhost, vhost, -1);
        add(byUser, user, -1);
    }

    /// @throws E if the limit is reached; nothing is counted then
    synchronized <E extends Exception> void acquireChannel(
            String user, TopologyView view, ClientErrors<E> errors) throws E {
        long max = view.effectiveLimit(user, UserLimit.MAX_CHANNELS);
        if (channelsByUser.getOrDefault(user, 0) >= max) {
            throw limitReached(
                    errors,
                    "number of channels opened for user '%s' has reached the maximum allowed user limit of (%s)",
                    user,
                    max);
        }
        add(channelsByUser, user, 1);
    }

    synchronized void releaseChannel(String user) {
        add(channelsByUser, user, -1);
    }

    /// Adjusts a count and removes the entry when it reaches zero.
    private static void add(Map<String, Integer> counts, String name, int delta) {
        counts.compute(
                name,
                (key, before) -> {
                    int now = (before == null ? 0 : before) + delta;
                    return now == 0 ? null : now;
                });
    }

    private static <E extends Exception> E limitReached(
            ClientErrors<E> errors, String format, Object... values) {
        return errors.create(ClientErrors.Kind.LIMIT_REACHED, format.formatted(values));
    }

    MemoryPool pool(PoolKind kind) {
        return memory.pool(kind);
    }

    /// Returns one connection's share of the unwritten deliveries.
    long outputShareBytes() {
        return Math.clamp(
                NODE_MAX_OUTPUT_BYTES / Math.max(1, connections),
                MIN_OUTPUT_BYTES,
                ConnectionWindow.MAX_BYTES);
    }

    /// @param protocol see [MessagingProtocol#family]
    public boolean areLargeDeliveriesPaused(String protocol) {
        return deliveryPool(protocol).isFull();
    }

    /// MQTT encodes a delivery only when the client may receive it, so it waits on the heap.
    private MemoryPool deliveryPool(String protocol) {
        return protocol.equals(MessagingProtocol.MQTT50.family())
                ? pool(PoolKind.MQTT_DELIVERIES)
                : pool(PoolKind.QUEUE_DELIVERIES).partOf(protocol);
    }

    /// Opens the account for a connection's [large deliveries][LargeDeliveryWindow].
    public MemoryAccount newDeliveryAccount(MessagingProtocol protocol, Runnable onRoom) {
        return new MemoryAccount(deliveryPool(protocol.family()), onRoom);
    }

    /// Opens the account for a connection's open transactions. Those of AMQP 0-9-1 stay in their receive buffers.
    public LargeBufferAccount newTransactionAccount(MessagingProtocol protocol) {
        boolean isDirect = protocol == MessagingProtocol.AMQP091;
        MemoryPool pool = pool(isDirect ? PoolKind.AMQP_TRANSACTIONS : PoolKind.QUEUE_TRANSACTIONS);
        return new LargeBufferAccount(
                isDirect ? pool : pool.partOf(protocol.family()),
                pool.partOf("small"),
                "the open transactions");
    }

    /// Opens the account for a connection's incomplete or blocked input.
    public LargeBufferAccount newInputAccount(String protocol) {
        return new LargeBufferAccount(
                pool(PoolKind.QUEUE_INPUT).partOf(protocol), null, "the large incoming messages");
    }

    /// Returns the pool for frames of normal size that wait for an earlier request or for an alarm.
    public MemoryPool waitingInput() {
        return waitingInput;
    }

    /// Returns the pool for which a connection must wait before it reads on. One that only acks never waits.
    public @Nullable MemoryPool poolToAwait(long incompleteBytes, long pendingBytes) {
        boolean readsMessage = incompleteBytes >= MIN_MESSAGE_BYTES;
        if ((readsMessage || pendingBytes > FEW_PENDING_BYTES) && pendingPublishes.isOverdrawn()) {
            return pendingPublishes;
        }
        return readsMessage && waitingInput.isFull() ? waitingInput : null;
    }

    public MemoryPool pendingPublishes() {
        return pendingPublishes;
    }

    public int maxConnections() {
        return maxConnections;
    }

    /// Whether a connection with this size of pending publishes must stop reading. With many connections, each gets a share of the node's limit.
    public boolean exceedsPendingLimit(long bytes) {
        return bytes > (pendingPublishes.isOverdrawn() ? 0 : MIN_PENDING_BYTES)
                && (bytes > MAX_PENDING_BYTES
                        || bytes > pendingPublishes.limitBytes() / Math.max(1, connections));
    }
}
