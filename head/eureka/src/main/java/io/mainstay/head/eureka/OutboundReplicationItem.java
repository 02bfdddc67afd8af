package io.mainstay.head.eureka;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// One item of a replication batch sent to a Eureka peer.
///
/// @param instance the current state; `null` for a cancellation
/// @param status the status to set, or the current status
/// @param entry the outbox entry that produced this item
record OutboundReplicationItem(
        InstanceKey key,
        Action action,
        @Nullable RegisteredInstance instance,
        ServiceInstanceStatus status,
        EurekaPeerOutbox.Entry entry) {

    /// The action names of Eureka's replication protocol.
    enum Action {
        Heartbeat,
        Register,
        Cancel,
        StatusUpdate,
        DeleteStatusOverride
    }

    /// Returns at most two items for an outbox entry. The override comes first, so that the
    /// registration after it carries the resulting status.
    static List<OutboundReplicationItem> of(
            InstanceKey key, @Nullable RegisteredInstance instance, EurekaPeerOutbox.Entry entry) {
        if (entry.has(EurekaPeerOutbox.CANCEL)) {
            return List.of(
                    new OutboundReplicationItem(
                            key, Action.Cancel, null, ServiceInstanceStatus.UNKNOWN, entry));
        }
        if (instance == null) {
            return List.of();
        }
        OutboundReplicationItem last =
                new OutboundReplicationItem(
                        key,
                        entry.has(EurekaPeerOutbox.REGISTER) ? Action.Register : Action.Heartbeat,
                        instance,
                        instance.status(),
                        entry);
        if (!entry.has(EurekaPeerOutbox.STATUS)) {
            return List.of(last);
        }
        ServiceInstanceStatus override = instance.override();
        OutboundReplicationItem status =
                override == null
                        ? new OutboundReplicationItem(
                                key,
                                Action.DeleteStatusOverride,
                                instance,
                                instance.status(),
                                entry)
                        : new OutboundReplicationItem(
                                key, Action.StatusUpdate, instance, override, entry);
        return entry.has(EurekaPeerOutbox.REGISTER | EurekaPeerOutbox.HEARTBEAT)
                ? List.of(status, last)
                : List.of(status);
    }
}
