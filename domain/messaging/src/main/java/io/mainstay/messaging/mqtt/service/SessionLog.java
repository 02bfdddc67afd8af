package io.mainstay.messaging.mqtt.service;

import io.mainstay.common.Result;
import io.mainstay.messaging.mqtt.command.BatchReply;
import io.mainstay.messaging.mqtt.command.ChangeResult;
import io.mainstay.messaging.mqtt.command.MqttCommand;
import io.mainstay.messaging.mqtt.command.SessionChange;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Writes the session changes of this node's connections, each exactly once and in order. Thread-safe; callbacks run on any thread, and must only hand their work to another.
///
/// One numbered batch is in flight, and is repeated until it has a reply. Batches renew the node's lease, so an empty one is sent now and then while there are connections.
public final class SessionLog {
    static final Duration TICK = Duration.ofMillis(200);
    private static final int RENEW_TICKS = 10;

    private static final int MIN_GIVE_UP_TICKS = 100;

    /// A batch must fit in a request between nodes.
    private static final int MAX_BATCH_BYTES = 512 << 10;

    /// A connection that holds a session.
    public interface Holder {
        void onEvicted(Eviction cause);

        /// Stops publishing directly to queues, and runs `done` when no such publish is in flight.
        default void prepareTakeover(Runnable done) {
            done.run();
        }
    }

    /// The cause of a connection losing its session.
    public enum Eviction {
        TAKEN_OVER,
        DELETED,
        LEASE_ENDED
    }

    private record Pending(MqttCommand.Operation operation, Consumer<ChangeResult> done) {}

    private record Flight(MqttCommand.Batch batch, List<Pending> changes) {}

    private final int node;

    /// Without a reply for this long the node closes its connections, so that their clients try another.
    private final long giveUpTicks;

    private final LongSupplier limitBytes;
    private final BiConsumer<MqttCommand, Consumer<Result<BatchReply>>> writer;

    /// Guarded by this object, like all fields below.
    private final ArrayDeque<Pending> waiting = new ArrayDeque<>();

    private final Map<Long, Holder> holders = new HashMap<>();
    private long lease;
    private long lastNumber;
    private long lastConnection;
    private @Nullable Flight flight;
    private boolean hasFailed;
    private boolean wantsRenewal;

    /// Since the last batch was first sent.
    private int ticks;

    SessionLog(
            int node,
            long seed,
            long timeoutMs,
            LongSupplier limitBytes,
            BiConsumer<MqttCommand, Consumer<Result<BatchReply>>> writer) {
        this.node = node;
        this.lease = seed;
        this.giveUpTicks = Math.max(MIN_GIVE_UP_TICKS, timeoutMs / TICK.toMillis());
        this.limitBytes = limitBytes;
        this.writer = writer;
    }

    /// Returns the number of a new connection. Its last change must be a [SessionChange.Disconnect].
    public synchronized long register(Holder holder) {
        holders.put(++lastConnection, holder);
        return lastConnection;
    }

    public void write(long connection, SessionChange change, Consumer<ChangeResult> done) {
        synchronized (this) {
            if (!holders.containsKey(connection)) {
                done.accept(ChangeResult.of(ChangeResult.Status.DISCONNECTED));
                return;
            }
            if (change instanceof SessionChange.Disconnect) {
                holders.remove(connection);
            }
            waiting.add(new Pending(new MqttCommand.Operation(connection, change), done));
        }
        send(nextFlight());
    }

    void prepareTakeover(long connection, Runnable done) {
        Holder holder;
        synchronized (this) {
            holder = holders.get(connection);
        }
        if (holder == null) {
            done.run();
        } else {
            holder.prepareTakeover(done);
        }
    }

    /// Sends a batch soon, to learn of evicted connections.
    void renew() {
        synchronized (this) {
            wantsRenewal = !holders.isEmpty();
        }
        send(nextFlight());
    }

    private synchronized @Nullable Flight nextFlight() {
        if (flight != null || (waiting.isEmpty() && !wantsRenewal)) {
            return null;
        }
        List<Pending> changes = new ArrayList<>();
        long bytes = 0;
        while (lastNumber > 0 && !waiting.isEmpty()) {
            bytes += waiting.element().operation.change().weight();
            if (bytes > MAX_BATCH_BYTES && !changes.isEmpty()) {
                break;
            }
            changes.add(waiting.remove());
        }
        ticks = 0;
        wantsRenewal = false;
        hasFailed = false;
        flight =
                new Flight(
                        new MqttCommand.Batch(
                                node,
                                lease,
                                ++lastNumber,
                                limitBytes.getAsLong(),
                                changes.stream().map(Pending::operation).toList()),
                        changes);
        return flight;
    }

    private void send(@Nullable Flight sent) {
        if (sent != null) {
            writer.accept(
                    sent.batch,
                    result -> {
                        onResult(sent, result);
                        send(nextFlight());
                    });
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private synchronized void onResult(Flight sent, Result<BatchReply> result) {
        if (sent != flight) {
            return;
        }
        if (!(result instanceof Result.Applied<BatchReply>(BatchReply reply))) {
            hasFailed = true;
        } else if (reply.isFenced()) {
            endLease(sent);
        } else {
            flight = null;
            // First, so that a connection knows why its later changes fail.
            for (long connection : reply.evicted()) {
                if (holders.remove(Math.abs(connection)) instanceof Holder holder) {
                    holder.onEvicted(connection < 0 ? Eviction.DELETED : Eviction.TAKEN_OVER);
                }
            }
            for (int i = 0; i < sent.changes.size(); i++) {
                sent.changes.get(i).done.accept(reply.results().get(i));
            }
        }
    }

    private void endLease(Flight last) {
        lease++;
        lastNumber = 0;
        flight = null;
        holders.values().forEach(holder -> holder.onEvicted(Eviction.LEASE_ENDED));
        holders.clear();
        waiting.addAll(last.changes);
        waiting.forEach(
                each -> each.done.accept(ChangeResult.of(ChangeResult.Status.DISCONNECTED)));
        waiting.clear();
    }

    void tick() {
        send(dueFlight());
    }

    private synchronized @Nullable Flight dueFlight() {
        boolean isDue = ++ticks % RENEW_TICKS == 0;
        if (flight == null) {
            wantsRenewal |= isDue && !holders.isEmpty();
            return nextFlight();
        }
        if (ticks >= giveUpTicks) {
            endLease(flight);
        }
        // A write to a failed leader may take longer to time out than the lease lasts.
        isDue |= hasFailed;
        hasFailed = false;
        return isDue ? flight : null;
    }
}
