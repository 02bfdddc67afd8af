package io.mainstay.messaging.api;

import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.messaging.api.TopologyChange.PutPermission;
import io.mainstay.messaging.api.TopologyChange.PutPolicy;
import io.mainstay.messaging.api.TopologyChange.PutUserLimit;
import io.mainstay.messaging.api.TopologyChange.PutVhost;
import io.mainstay.messaging.api.TopologyChange.PutVhostLimit;
import io.mainstay.messaging.api.TopologyView.PermissionView;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/// Computes the versions that the [WriteCondition] of [Topology#changeIf] compares. A version is the
/// digest of the change that would create the resource, or of a limit's value.
public final class TopologyVersions {

    private static final FieldCodec<TopologyChange> CHANGE = FieldCodec.of(TopologyChange.class);

    private TopologyVersions() {}

    public static long of(String vhost, VhostProfile profile) {
        return WriteCondition.versionOf(CHANGE, new PutVhost(vhost, profile));
    }

    public static long of(PolicyView policy) {
        return WriteCondition.versionOf(
                CHANGE,
                new PutPolicy(
                        policy.vhost(),
                        policy.name(),
                        policy.pattern(),
                        policy.applyTo(),
                        policy.priority(),
                        policy.definition(),
                        policy.operator()));
    }

    public static long of(PermissionView permission) {
        return WriteCondition.versionOf(
                CHANGE,
                new PutPermission(
                        permission.user(),
                        permission.vhost(),
                        permission.configure(),
                        permission.write(),
                        permission.read()));
    }

    public static long ofLimit(long max) {
        return WriteCondition.versionOf(FieldCodec.LONG, max);
    }

    /// Returns the version of the resource that a change replaces; `null` if there is none.
    public static @Nullable Long replacedBy(TopologyChange change, TopologyView view) {
        return switch (change) {
            case PutVhost put ->
                    view.vhost(put.name()) instanceof VhostView vhost
                            ? of(vhost.name(), vhost.profile())
                            : null;
            case PutPolicy put ->
                    view.vhost(put.vhost()) instanceof VhostView vhost
                                    && vhost.policy(put.name(), put.operator())
                                            instanceof PolicyView policy
                            ? of(policy)
                            : null;
            case PutPermission put ->
                    view.permission(put.user(), put.vhost()) instanceof PermissionView permission
                            ? of(permission)
                            : null;
            case PutVhostLimit put ->
                    view.vhost(put.vhost()) instanceof VhostView vhost
                                    && vhost.limits().get(put.limit()) instanceof Long max
                            ? ofLimit(max)
                            : null;
            case PutUserLimit put ->
                    view.userLimits().getOrDefault(put.user(), Map.of()).get(put.limit())
                                    instanceof Long max
                            ? ofLimit(max)
                            : null;
            default -> null;
        };
    }
}
