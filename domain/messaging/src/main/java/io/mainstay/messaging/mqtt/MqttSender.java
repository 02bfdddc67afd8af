package io.mainstay.messaging.mqtt;

import io.mainstay.common.Check;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.messaging.client.ClientConsumer;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.LargeDeliveryWindow;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.mqtt.PendingDelivery.State;
import io.mainstay.messaging.mqtt.command.ChangeResult;
import io.mainstay.messaging.mqtt.command.LoggedMessage;
import io.mainstay.messaging.mqtt.command.SessionChange;
import io.mainstay.messaging.mqtt.command.StagedDelivery;
import io.mainstay.messaging.mqtt.command.StoredSubscription;
import io.mainstay.platform.DiscardReason;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Sends messages to one client within its Receive Maximum, and tracks their packet ids. Confined to the event loop.
///
/// Restored deliveries go first, then retained messages, then live ones. A live message therefore never precedes an older retained value of its topic.
public final class MqttSender {
    private static final int MAX_WINDOW = 128;
    private static final int MAX_STAGED_BYTES = 256 << 10;
    private static final int MAX_HELD_FANOUT_BYTES = 1 << 20;

    /// After a refusal, this many deliveries each wait until the previous one is complete. The state reserves room for a session's only delivery.
    private static final int SINGLES_AFTER_REFUSAL = 64;

    /// The lower half of the packet ids is derived from queue sequences, so that a redelivery has its original id. The upper half is for staged deliveries.
    private static final int HALF_OF_IDS = 32_767;

    private final MqttSession session;
    private final ArrayDeque<PendingDelivery> restored = new ArrayDeque<>(1);
    private final ArrayDeque<RetainedReplay> replays = new ArrayDeque<>(1);
    private final ArrayDeque<PendingDelivery> live = new ArrayDeque<>(1);
    private final Map<Integer, PendingDelivery> byPacketId = new HashMap<>(2);
    private int inFlight;
    private int stagedBytes;
    private int heldFanoutBytes;
    private long stagedCount;
    private @Nullable ReplayMemory replayMemory;

    /// Whether a message is being staged, or read from the log.
    private boolean isStaging;

    /// The remaining [#SINGLES_AFTER_REFUSAL].
    private int singlesLeft;

    MqttSender(MqttSession session) {
        this.session = session;
    }

    int window() {
        return Math.min(MAX_WINDOW, session.receiveMaximum);
    }

    /// Returns the size of the large deliveries from queues that are not sent yet.
    public long waitingLargeBytes() {
        long bytes = 0;
        for (PendingDelivery delivery : live) {
            if (!delivery.isFromFanout() && LargeDeliveryWindow.isLarge(delivery.weight)) {
                bytes += delivery.weight;
            }
        }
        return bytes;
    }

    boolean hasWaiting() {
        return !live.isEmpty();
    }

    void restore(StagedDelivery staged) {
        PendingDelivery delivery = new PendingDelivery(staged);
        setRestoredMessage(delivery, staged.message());
        delivery.isStaged = true;
        delivery.isDuplicate = true;
        stagedBytes += delivery.weight;
        byPacketId.put(delivery.packetId, delivery);
        restored.add(delivery);
    }

    /// A message that the user may no longer read is completed without being sent.
    private void setRestoredMessage(
            PendingDelivery delivery, @Nullable MqttApplicationMessage message) {
        delivery.message = session.subscriptions().isReadable(message) ? message : null;
    }

    void startReplay(StoredSubscription subscription) {
        cancelReplay(subscription.filter());
        replays.add(new RetainedReplay(session, this, subscription));
    }

    void cancelReplay(String filter) {
        if (replays.removeIf(replay -> replay.filter().equals(filter)) && !isStaging) {
            releaseReplayMemory();
        }
    }

    boolean isReplaying(RetainedReplay replay) {
        return replays.contains(replay);
    }

    void cancelWaiting(ClientConsumer consumer) {
        live.removeIf(delivery -> delivery.consumer == consumer);
    }

    /// The delivery is sent before the next flush, together with the rest of its batch.
    void addFromQueue(PendingDelivery delivery) {
        live.add(delivery);
        session.transport.scheduleFlush();
    }

    void addFromFanout(PendingDelivery delivery) {
        boolean mustWait = !session.canSend() || !replays.isEmpty() || heldFanoutBytes > 0;
        if (mustWait ? !canHold(delivery.weight) : !session.transport.canBuffer(delivery.weight)) {
            session.service.droppedSlow.increment();
            session.client.recordDiscard(DiscardReason.SLOW_SUBSCRIBER);
        } else if (mustWait) {
            countHeld(delivery.weight);
            live.add(delivery);
        } else {
            sendOrDrop(delivery);
        }
    }

    private boolean canHold(int bytes) {
        // While the node is short of memory, a connection holds only its share.
        MemoryPool node = session.service.heldFanout;
        boolean isShort = node.usedBytes() + bytes > node.limitBytes();
        return heldFanoutBytes + bytes <= MAX_HELD_FANOUT_BYTES
                && (!isShort || heldFanoutBytes + bytes <= session.client.outputShareBytes());
    }

    private void countHeld(int bytes) {
        heldFanoutBytes += bytes;
        session.service.heldFanout.add(bytes);
    }

    /// Call it after the fan-out has stopped.
    void close() {
        countHeld(-heldFanoutBytes);
        if (replayMemory != null) {
            replayMemory.close();
        }
    }

    /// Takes the memory for a large retained message, if the client can receive it at once.
    boolean tryHoldRetained(int qos, int weight) {
        boolean fitsWindow =
                qos == 0
                        || (inFlight < window()
                                && (stagedBytes == 0
                                        || (singlesLeft == 0
                                                && stagedBytes + weight <= MAX_STAGED_BYTES)));
        if (fitsWindow && session.transport.isWritable()) {
            return tryHold(weight);
        }
        releaseReplayMemory();
        return false;
    }

    private boolean tryHold(int bytes) {
        if (session.isClosing()) {
            return false;
        }
        if (replayMemory == null) {
            replayMemory = new ReplayMemory(session.service.memory, session.transport);
        }
        return replayMemory.tryHold(bytes);
    }

    void releaseReplayMemory() {
        if (replayMemory != null) {
            replayMemory.release();
        }
    }

    private void readRestored(PendingDelivery delivery, LoggedMessage location) {
        if (location.bytes() > ReplayMemory.ALLOWANCE_BYTES && !tryHold(location.bytes())) {
            return;
        }
        isStaging = true;
        var _ =
                session.<MqttApplicationMessage>read(
                                done -> session.service.store.readStaged(location, done))
                        .whenComplete(
                                (message, failure) -> {
                                    if (failure != null) {
                                        session.transport.fail(ClientException.of(failure));
                                    } else if (!session.isClosing()) {
                                        delivery.location = null;
                                        setRestoredMessage(delivery, message);
                                        sendOrDrop(restored.remove());
                                        endStaging();
                                    }
                                });
    }

    void sendWaiting() {
        sendWhilePossible();
        reportBlocked();
    }

    private void reportBlocked() {
        session.client.setSendBlocked(
                inFlight >= window() || stagedBytes > LargeDeliveryWindow.MAX_SMALL_BYTES);
    }

    private void sendWhilePossible() {
        while (session.canSend() && !isStaging && session.transport.isWritable()) {
            ArrayDeque<PendingDelivery> queue = currentQueue();
            PendingDelivery next = queue.peek();
            if (next == null || (next.qos > 0 && inFlight >= window())) {
                return;
            }
            if (next.location instanceof LoggedMessage location) {
                readRestored(next, location);
                return;
            }
            if (next.needsStaging() && isDeliverable(next)) {
                stage(queue);
                return;
            }
            if (next.isFromFanout()) {
                countHeld(-next.weight);
            }
            sendOrDrop(queue.remove());
        }
    }

    private ArrayDeque<PendingDelivery> currentQueue() {
        if (!restored.isEmpty()) {
            return restored;
        }
        while (!replays.isEmpty() && replays.element().isComplete()) {
            session.write(new SessionChange.EndRetained(replays.remove().filter()), _ -> {});
        }
        if (replays.isEmpty()) {
            return live;
        }
        replays.element().refill();
        return replays.element().page;
    }

    private boolean isDeliverable(PendingDelivery delivery) {
        MqttApplicationMessage message = delivery.message;
        return message != null
                && (delivery.isStaged
                        || message.expiresMs() == MqttApplicationMessage.NEVER
                        || message.expiresMs() > session.service.clock.wallMs())
                && session.transport.accepts(message, delivery.identifiers);
    }

    private void sendOrDrop(PendingDelivery delivery) {
        if (delivery.weight > ReplayMemory.ALLOWANCE_BYTES) {
            releaseReplayMemory();
        }
        MqttApplicationMessage message = delivery.message;
        if (message != null && !delivery.needsStaging() && isDeliverable(delivery)) {
            send(delivery, message);
            return;
        }
        if (message != null && !session.transport.accepts(message, delivery.identifiers)) {
            session.service.droppedOversized.increment();
        }
        delivery.ackInQueue();
        session.transport.scheduleFlush();
        if (delivery.isStaged) {
            // The client may hold the packet id from an earlier connection.
            inFlight++;
            if (delivery.qos == 2) {
                release(delivery);
            } else {
                complete(delivery);
            }
        }
    }

    private void send(PendingDelivery delivery, MqttApplicationMessage message) {
        if (delivery.qos == 0) {
            delivery.ackInQueue();
        } else {
            inFlight++;
            if (!delivery.isStaged && delivery.source instanceof SessionChange.FromQueue source) {
                assignPacketId(delivery, 1, source.sequence());
            }
        }
        delivery.state = State.SENT;
        delivery.message = null;
        session.service.sent.increment();
        session.transport.sendPublish(
                message, delivery.identifiers, delivery.packetId, delivery.isDuplicate);
    }

    private void assignPacketId(PendingDelivery delivery, int lowest, long preferred) {
        long candidate = preferred;
        do {
            delivery.packetId = lowest + Math.floorMod(candidate++, HALF_OF_IDS);
        } while (byPacketId.putIfAbsent(delivery.packetId, delivery) != null);
    }

    /// Moves the first deliveries of `queue` into the session.
    private void stage(ArrayDeque<PendingDelivery> queue) {
        if (singlesLeft > 0 && stagedBytes > 0) {
            return;
        }
        List<PendingDelivery> batch = new ArrayList<>();
        List<SessionChange.Outgoing> outgoing = new ArrayList<>();
        int max = singlesLeft > 0 ? 1 : window() - inFlight;
        int bytes = stagedBytes;
        for (PendingDelivery delivery : queue) {
            if (batch.size() == max
                    || !delivery.needsStaging()
                    || (!batch.isEmpty() && !isDeliverable(delivery))
                    || (bytes > 0 && bytes + delivery.weight > MAX_STAGED_BYTES)) {
                break;
            }
            bytes += delivery.weight;
            assignPacketId(delivery, HALF_OF_IDS + 1, stagedCount++);
            batch.add(delivery);
            outgoing.add(
                    new SessionChange.Outgoing(
                            new StagedDelivery(
                                    delivery.packetId, delivery.message, delivery.identifiers),
                            Check.present(delivery.source, "a delivery has no source")));
        }
        if (!batch.isEmpty()) {
            isStaging = true;
            session.write(
                    new SessionChange.Stage(outgoing, true),
                    result -> onStaged(queue, batch, result));
        }
    }

    private void onStaged(
            ArrayDeque<PendingDelivery> queue, List<PendingDelivery> batch, ChangeResult result) {
        singlesLeft = result.isOk() ? Math.max(0, singlesLeft - 1) : SINGLES_AFTER_REFUSAL;
        if (!result.isOk()) {
            batch.forEach(delivery -> byPacketId.remove(delivery.packetId));
            releaseReplayMemory();
            if (batch.getFirst().weight > SessionChange.Stage.ALLOWANCE_BYTES) {
                session.awaitRoom(new SessionChange.Stage(List.of(), true), this::endStaging);
            } else {
                session.transport.executeAfter(MqttSession.RETRY_MS, this::endStaging);
            }
            return;
        }
        for (int i = 0; i < batch.size(); i++) {
            PendingDelivery delivery = batch.get(i);
            queue.remove(delivery);
            delivery.ackInQueue();
            if (result.values().get(i) == 0) {
                byPacketId.remove(delivery.packetId);
            } else {
                delivery.isStaged = true;
                stagedBytes += delivery.weight;
                sendOrDrop(delivery);
            }
        }
        endStaging();
    }

    private void endStaging() {
        isStaging = false;
        session.transport.scheduleFlush();
    }

    public void onPubAck(int packetId) {
        PendingDelivery delivery = byPacketId.get(packetId);
        if (delivery != null && delivery.qos == 1 && delivery.state == State.SENT) {
            complete(delivery);
        }
    }

    /// @param isError whether the client refuses the message, which ends its delivery
    public void onPubRec(int packetId, boolean isError) {
        PendingDelivery delivery = byPacketId.get(packetId);
        if (delivery == null && !isError) {
            session.transport.sendPubRel(packetId, false);
        } else if (delivery != null && delivery.qos == 2 && delivery.state == State.SENT) {
            if (isError) {
                complete(delivery);
            } else {
                release(delivery);
            }
        }
    }

    /// After PUBREL the client would take a repeated PUBLISH for a new message, so the release must be durable first.
    private void release(PendingDelivery delivery) {
        delivery.state = State.RELEASING;
        session.write(
                new SessionChange.ReleaseOutgoing(delivery.packetId),
                result -> {
                    if (result.isOk()) {
                        delivery.state = State.RELEASED;
                        session.transport.sendPubRel(delivery.packetId, true);
                    }
                });
    }

    public void onPubComp(int packetId) {
        PendingDelivery delivery = byPacketId.get(packetId);
        if (delivery != null && delivery.state == State.RELEASED) {
            complete(delivery);
        }
    }

    private void complete(PendingDelivery delivery) {
        byPacketId.remove(delivery.packetId);
        inFlight--;
        delivery.ackInQueue();
        if (delivery.isStaged) {
            stagedBytes -= delivery.weight;
            session.write(new SessionChange.CompleteOutgoing(delivery.packetId), _ -> {});
        }
        session.transport.scheduleFlush();
    }
}
