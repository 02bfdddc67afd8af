package io.mainstay.messaging.api;

import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.messaging.api.TopologyChange.PutPermission;
import io.mainstay.messaging.api.TopologyChange.PutPolicy;
import io.mainstay.messaging.api.TopologyChange.PutVhost;
import io.mainstay.messaging.api.TopologyView.PermissionView;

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
}
