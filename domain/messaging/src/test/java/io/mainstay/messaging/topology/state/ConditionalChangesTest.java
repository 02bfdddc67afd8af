package io.mainstay.messaging.topology.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.common.codec.WriteCondition.IfAbsent;
import io.mainstay.common.codec.WriteCondition.IfPresent;
import io.mainstay.common.codec.WriteCondition.IfVersion;
import io.mainstay.messaging.api.PolicyView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyChange.PutPermission;
import io.mainstay.messaging.api.TopologyChange.PutPolicy;
import io.mainstay.messaging.api.TopologyChange.PutUserLimit;
import io.mainstay.messaging.api.TopologyChange.PutVhost;
import io.mainstay.messaging.api.TopologyChange.PutVhostLimit;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.TopologyVersions;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TopologyView.PermissionView;
import io.mainstay.messaging.api.UserLimit;
import io.mainstay.messaging.api.VhostLimit;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.topology.TopologyFixture;
import io.mainstay.messaging.topology.command.TopologyCommand.ApplyChangeIf;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.Map;
import java.util.Objects;

class ConditionalChangesTest {

    private final TopologyFixture topology = new TopologyFixture();

    static List<Arguments> twoVersions() {
        return List.of(
                Arguments.of(new PutVhost("v", "first"), new PutVhost("v", "second")),
                Arguments.of(policy("first"), policy("second")),
                Arguments.of(
                        new PutPermission("ann", "/", "", "", "first"),
                        new PutPermission("ann", "/", "", "", "second")),
                Arguments.of(
                        new PutVhostLimit("/", VhostLimit.MAX_QUEUES, 1),
                        new PutVhostLimit("/", VhostLimit.MAX_QUEUES, 2)),
                Arguments.of(
                        new PutUserLimit("ann", UserLimit.MAX_CHANNELS, 1),
                        new PutUserLimit("ann", UserLimit.MAX_CHANNELS, 2)));
    }

    private static PutPolicy policy(String pattern) {
        return new PutPolicy("/", "p", pattern, "all", 0, FieldTable.EMPTY, false);
    }

    private Result<TopologyUpdate> applyIf(WriteCondition condition, TopologyChange change) {
        return topology.apply(new ApplyChangeIf(condition, change));
    }

    @ParameterizedTest
    @MethodSource("twoVersions")
    void changeIsAppliedOnlyIfItsConditionHolds(TopologyChange first, TopologyChange second) {
        assertThat(applyIf(new IfPresent(), first)).isEqualTo(TopologyUpdate.CONDITION_FAILED);
        assertThat(applyIf(new IfAbsent(), first)).isEqualTo(TopologyUpdate.CHANGED);
        assertThat(applyIf(new IfAbsent(), second)).isEqualTo(TopologyUpdate.CONDITION_FAILED);
        WriteCondition read =
                new IfVersion(Objects.requireNonNull(replacedBy(first, topology.view())));

        assertThat(applyIf(read, second)).isEqualTo(TopologyUpdate.CHANGED);
        assertThat(applyIf(read, first)).isEqualTo(TopologyUpdate.CONDITION_FAILED);
        assertThat(applyIf(new IfPresent(), second)).isEqualTo(TopologyUpdate.UNCHANGED);
    }

    /// Returns the version of the resource that a change replaces; `null` if there is none.
    private static @Nullable Long replacedBy(TopologyChange change, TopologyView view) {
        return switch (change) {
            case PutVhost put ->
                    view.vhost(put.name()) instanceof VhostView vhost
                            ? TopologyVersions.of(vhost.name(), vhost.profile())
                            : null;
            case PutPolicy put ->
                    view.vhost(put.vhost()) instanceof VhostView vhost
                                    && vhost.policy(put.name(), put.operator())
                                            instanceof PolicyView policy
                            ? TopologyVersions.of(policy)
                            : null;
            case PutPermission put ->
                    view.permission(put.user(), put.vhost()) instanceof PermissionView permission
                            ? TopologyVersions.of(permission)
                            : null;
            case PutVhostLimit put ->
                    view.vhost(put.vhost()) instanceof VhostView vhost
                                    && vhost.limits().get(put.limit()) instanceof Long max
                            ? TopologyVersions.ofLimit(max)
                            : null;
            case PutUserLimit put ->
                    view.userLimits().getOrDefault(put.user(), Map.of()).get(put.limit())
                                    instanceof Long max
                            ? TopologyVersions.ofLimit(max)
                            : null;
            default -> null;
        };
    }
}
