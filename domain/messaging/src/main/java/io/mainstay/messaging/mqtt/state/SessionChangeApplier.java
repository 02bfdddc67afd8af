package io.mainstay.messaging.mqtt.state;

import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.mqtt.command.ChangeResult;
import io.mainstay.messaging.mqtt.command.ChangeResult.Status;
import io.mainstay.messaging.mqtt.command.MqttCommand;
import io.mainstay.messaging.mqtt.command.SessionChange;
import io.mainstay.messaging.mqtt.command.StagedDelivery;
import io.mainstay.messaging.mqtt.command.StoredSubscription;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// Applies the operations of one node's batch.
///
/// Sessions and retained messages may each take the limit, and the outbox and the staged deliveries half of it each. A change is admitted while its kind is below its limit.
record SessionChangeApplier(MqttState state, int node, NodeLease lease) {

    /// A session may have this many unreleased packet ids after others have used up the limit.
    private static final int INCOMING_ALLOWANCE = 32;

    ChangeResult apply(MqttCommand.Operation operation) {
        StoredSession session = lease.sessionsByConnection.get(operation.connection());
        if (session == null) {
            return operation.change() instanceof SessionChange.Connect connect
                    ? connect(operation.connection(), connect)
                    : ChangeResult.of(Status.DISCONNECTED);
        }
        return switch (operation.change()) {
            case SessionChange.Connect _ -> ChangeResult.of(Status.DENIED);
            case SessionChange.DiscardWill() -> update(session, () -> session.will = null);
            case SessionChange.Verify() -> ChangeResult.OK;
            case SessionChange.Disconnect disconnect -> disconnect(session, disconnect);
            case SessionChange.Subscribe(var subscription) -> subscribe(session, subscription);
            case SessionChange.Unsubscribe(String filter) ->
                    update(
                            session,
                            () -> {
                                if (session.remove(filter)) {
                                    state.leaveShare(session, filter);
                                }
                            });
            case SessionChange.EndRetained(String filter) ->
                    update(session, () -> session.setRetainedAfter(filter, null));
            case SessionChange.Publish(var messages) ->
                    state.outbox.bytes() >= state.limitBytes / 2
                            ? ChangeResult.of(Status.FULL)
                            : ChangeResult.ok(
                                    messages.stream().map(each -> publish(session, each)).toList());
            case SessionChange.ReleaseIncoming(int packetId) ->
                    session.incoming.containsKey(packetId)
                            ? update(session, () -> session.incoming.remove(packetId))
                            : ChangeResult.of(Status.NOT_FOUND);
            case SessionChange.Stage stage ->
                    hasRoom(session, stage) && canClaim(session, stage)
                            ? ChangeResult.ok(
                                    stage.messages().stream()
                                            .map(each -> stage(session, each, stage.staysInLog()))
                                            .toList())
                            : ChangeResult.of(Status.FULL);
            case SessionChange.ReleaseOutgoing(int packetId) -> {
                if (state.unstage(session, packetId)) {
                    state.stage(session, new StagedDelivery(packetId, null, List.of()));
                }
                yield ChangeResult.OK;
            }
            case SessionChange.CompleteOutgoing(int packetId) -> {
                state.unstage(session, packetId);
                yield ChangeResult.OK;
            }
        };
    }

    private ChangeResult update(StoredSession session, Runnable change) {
        state.update(session, change);
        return ChangeResult.OK;
    }

    private ChangeResult connect(long connection, SessionChange.Connect connect) {
        VhostKey key = new VhostKey(connect.vhost(), connect.clientId().intern());
        StoredSession old = state.sessions.get(key);
        if (old != null && !old.user.equals(connect.user()) && !connect.mayTakeOver()) {
            return ChangeResult.of(Status.DENIED);
        }
        if ((old == null && state.isFull()) || !hasRoom(connect.will())) {
            return ChangeResult.of(Status.FULL);
        }
        if (old != null) {
            state.evict(old);
            if (connect.cleanStart()) {
                state.remove(old);
            } else {
                state.checkDeadline(old);
            }
        }
        StoredSession present = state.sessions.get(key);
        StoredSession session = present == null ? state.create(key) : present;
        state.attach(session, node, connection);
        session.user = connect.user().intern();
        session.expiryMs = connect.expiryMs();
        state.update(session, () -> session.will = connect.will());
        return ChangeResult.ok(List.of(session.id, present == null ? 0L : 1L));
    }

    /// A will is published regardless of the limits, so new ones stop when a limit is far exceeded.
    private boolean hasRoom(SessionChange.@Nullable Will will) {
        long maxBytes = state.limitBytes + state.limitBytes / 4;
        return will == null
                || (state.sessionBytes() - state.claims.bytes() < maxBytes
                        && state.outbox.bytes() < maxBytes
                        && (!will.message().retain() || state.retained.bytes() < maxBytes));
    }

    private ChangeResult disconnect(StoredSession session, SessionChange.Disconnect disconnect) {
        session.expiryMs = disconnect.expiryMs();
        state.detach(session);
        return ChangeResult.OK;
    }

    private ChangeResult subscribe(StoredSession session, StoredSubscription requested) {
        StoredSubscription old = session.subscription(requested.filter());
        boolean grows = old == null || (requested.usesQueue() && !old.usesQueue());
        if (grows && state.isFull()) {
            return ChangeResult.of(Status.FULL);
        }
        long id;
        if (old != null && old.usesQueue() == requested.usesQueue()) {
            id = old.id();
        } else if (requested.isShared()) {
            id = state.joinShare(session, requested.filter(), ++state.lastId);
        } else {
            id = ++state.lastId;
        }
        String retainedAfter =
                requested.retainedAfter() == null && old != null
                        ? old.retainedAfter()
                        : requested.retainedAfter();
        state.update(session, () -> session.put(requested.with(id, retainedAfter)));
        return ChangeResult.ok(List.of(id));
    }

    private long publish(StoredSession session, SessionChange.Incoming incoming) {
        MqttApplicationMessage message = incoming.message();
        boolean isExactlyOnce = message.qos() == 2;
        if (isExactlyOnce && session.incoming.get(incoming.packetId()) instanceof Long earlier) {
            return earlier;
        }
        if ((isExactlyOnce && state.isFull() && session.incoming.size() >= INCOMING_ALLOWANCE)
                || (message.retain()
                        && !state.retained.put(session.key.vhost(), message, state.limitBytes))) {
            return 0;
        }
        long sequence = ++state.lastId;
        state.outbox.add(sequence, session.key, message, false);
        if (isExactlyOnce) {
            state.update(session, () -> session.addIncoming(incoming.packetId(), sequence));
        }
        return sequence;
    }

    private boolean hasRoom(StoredSession session, SessionChange.Stage stage) {
        boolean isOnlyDelivery = session.stagedBytes() == 0 && stage.messages().size() <= 1;
        if (stage.staysInLog()) {
            // One location is less than the session itself, so no other session can stop this one.
            return isOnlyDelivery || state.stagedBytes() < state.limitBytes / 2;
        }
        boolean isSmall =
                !stage.messages().isEmpty()
                        && session.stagedBytes() + stage.weight()
                                <= SessionChange.Stage.ALLOWANCE_BYTES;
        // Offline sessions keep their deliveries, and must not stop those that acknowledge.
        long maxBytes = isOnlyDelivery ? state.limitBytes / 4 * 3 : state.limitBytes / 2;
        return state.stagedBytes() < (isSmall ? state.limitBytes : maxBytes);
    }

    /// An empty stage is a probe, which stands for all shared subscriptions of the session.
    private boolean canClaim(StoredSession session, SessionChange.Stage stage) {
        if (stage.messages().isEmpty()) {
            return session.subscriptions().stream()
                    .filter(StoredSubscription::isShared)
                    .allMatch(share -> state.claims.hasRoom(share.id(), state.limitBytes));
        }
        for (SessionChange.Outgoing outgoing : stage.messages()) {
            if (outgoing.source() instanceof SessionChange.FromQueue source
                    && source.owner() != session.id
                    && !state.claims.hasRoom(source.owner(), state.limitBytes)) {
                return false;
            }
        }
        return true;
    }

    private long stage(
            StoredSession session, SessionChange.Outgoing outgoing, boolean hasFormatLevel6) {
        StagedDelivery delivery = outgoing.delivery();
        switch (outgoing.source()) {
            case SessionChange.FromQueue source -> {
                boolean isShared = source.owner() != session.id;
                boolean isNew =
                        isShared && hasFormatLevel6
                                ? state.claims.claimAt(node, source)
                                : state.claims.claim(source, isShared);
                if (!isNew) {
                    return 0;
                }
            }
            case SessionChange.FromRetained(String filter) ->
                    session.setRetainedAfter(
                            filter, delivery.message() == null ? null : delivery.message().topic());
        }
        state.stage(session, delivery.toStored());
        return 1;
    }
}
