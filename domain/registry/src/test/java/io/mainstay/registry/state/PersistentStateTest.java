package io.mainstay.registry.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.registry.RegistryTestData;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceOverrides;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.command.RegistryCommand;
import io.mainstay.registry.lease.LeaseTable;
import io.mainstay.registry.view.RegistryViews;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Tests persistent instances, operators' overrides and service settings in the state machine.
class PersistentStateTest {

    private static final InstanceKey KEY = RegistryTestData.key("DB", "db-1");
    private static final InstanceRegistration LEASED =
            RegistryTestData.registration(
                    KEY, ServiceInstanceStatus.UP, new LeaseTerms(1_000, 3_000));
    private static final InstanceRegistration PERSISTENT =
            RegistryTestData.registration(KEY, ServiceInstanceStatus.UP, LeaseTerms.PERSISTENT);

    private static final InstanceOverrides DISABLED =
            new InstanceOverrides(
                    300,
                    "3.0",
                    ServiceInstanceStatus.OUT_OF_SERVICE,
                    new TreeMap<>(Map.of("a", "2")));

    private final RegistryViews views = new RegistryViews(180_000);
    private final LeaseTable leases = new LeaseTable(() -> 0);
    private final RegistryMachine machine =
            new RegistryMachine(
                    changes -> {
                        leases.applied(changes);
                        views.applied(changes);
                    });
    private long offset;

    @Test
    void persistentInstanceHasNoLeaseAndSurvivesAPendingEviction() {
        apply(new RegistryCommand.Register(LEASED));
        apply(new RegistryCommand.Register(PERSISTENT));
        assertThat(apply(new RegistryCommand.Evict(KEY, 1))).isInstanceOf(Result.Rejected.class);
        assertThat(leases.find(KEY)).isNull();
        assertThat(leases.persistent()).containsExactly(KEY);
        assertThat(RegistryCommand.CODEC.levelOf(new RegistryCommand.Register(PERSISTENT)))
                .isEqualTo(FormatLevel.V0_3);
        apply(new RegistryCommand.Cancel(KEY));
        assertThat(leases.persistent()).isEmpty();
    }

    @Test
    void leasedRegistrationDoesNotReplaceAPersistentInstance() {
        apply(new RegistryCommand.Register(PERSISTENT));
        assertThat(apply(new RegistryCommand.Register(LEASED))).isInstanceOf(Result.Rejected.class);
        assertThat(leases.persistent()).containsExactly(KEY);
        apply(new RegistryCommand.Cancel(KEY));
        assertThat(apply(new RegistryCommand.Register(LEASED))).isInstanceOf(Result.Applied.class);
    }

    @Test
    void overridesSurviveARegistrationAndRevealTheOwnersValuesWhenRemoved() {
        apply(new RegistryCommand.Register(LEASED));
        InstanceOverrides none = InstanceOverrides.of(instance());
        InstanceOverrides set =
                new InstanceOverrides(
                        13,
                        "0.125",
                        ServiceInstanceStatus.OUT_OF_SERVICE,
                        new TreeMap<>(Map.of("a", "2", "new", "")));
        apply(new RegistryCommand.Amend(KEY, offset, ServiceInstanceStatus.UP, set));
        apply(new RegistryCommand.Register(LEASED));
        assertThat(InstanceOverrides.of(instance())).isEqualTo(set);
        assertThat(instance().metadata()).containsEntry("a", "2").containsKeys("new", "größe");
        assertThat(LEASED.matches(instance())).isTrue();

        assertThat(apply(new RegistryCommand.Amend(KEY, 1, ServiceInstanceStatus.UP, none)))
                .isInstanceOf(Result.Rejected.class);
        apply(
                new RegistryCommand.Amend(
                        KEY, instance().revision(), ServiceInstanceStatus.UP, none));
        assertThat(instance().metadata()).isEqualTo(LEASED.metadata());
        assertThat(instance().attributes()).isEqualTo(LEASED.attributes());
        assertThat(instance().weight()).isEqualTo(100);
    }

    @Test
    void settingsAreBoundedAndCanBeRemovedAtTheLimit() {
        String large = "x".repeat(60_000);
        long accepted =
                IntStream.range(0, 200)
                        .mapToObj(i -> putSetting("S" + i, large))
                        .filter(Result.Applied.class::isInstance)
                        .count();
        assertThat(accepted).isBetween(100L, ServiceSettingsTable.MAX_BYTES / large.length());
        putSetting("S0", "");
        assertThat(putSetting("DB", large)).isInstanceOf(Result.Applied.class);
        assertThat(machine.settings().of(ServiceName.of(KEY))).containsEntry("k", large);
    }

    @Test
    void retainedOverridesApplyToARegistrationUntilTheyExpire() {
        apply(new RegistryCommand.Register(LEASED));
        apply(new RegistryCommand.SetOverrides(KEY, offset, DISABLED));
        apply(new RegistryCommand.RemoveRetaining(KEY, offset, 100));
        offset += 98;
        apply(new RegistryCommand.Register(LEASED));
        assertThat(InstanceOverrides.of(instance())).isEqualTo(DISABLED);
        assertThat(LEASED.matches(instance())).isTrue();

        apply(new RegistryCommand.RemoveRetaining(KEY, offset, 100));
        assertThat(machine.heapBytes()).isPositive();
        offset += 99;
        apply(new RegistryCommand.ExpireOverrides());
        assertThat(machine.heapBytes()).isZero();
        apply(new RegistryCommand.Register(LEASED));
        assertThat(InstanceOverrides.of(instance())).isEqualTo(InstanceOverrides.NONE);
    }

    @Test
    void retainedOverridesCanBeReplacedOnlyWhileTheInstanceIsAbsent() {
        var enable = new RegistryCommand.RetainOverrides(KEY, DISABLED.withStatus(null), 100);
        assertThat(apply(enable).isRejectedAs(Result.Kind.NOT_FOUND)).isTrue();
        apply(new RegistryCommand.Register(LEASED));
        apply(new RegistryCommand.SetOverrides(KEY, offset, DISABLED));
        assertThat(apply(enable).isRejectedAs(Result.Kind.CONFLICT)).isTrue();
        apply(new RegistryCommand.RemoveRetaining(KEY, offset, 100));
        apply(enable);
        apply(new RegistryCommand.Register(LEASED));
        assertThat(InstanceOverrides.of(instance())).isEqualTo(enable.overrides());
    }

    @Test
    void overridesCanBeSetForAWhileAfterTheLastInstanceHasLeft() {
        var disable = new RegistryCommand.RetainOverrides(KEY, DISABLED, 100);
        apply(new RegistryCommand.Register(LEASED));
        apply(new RegistryCommand.RemoveRetaining(KEY, offset, 100));
        offset += 100;
        assertThat(apply(disable).isRejectedAs(Result.Kind.NOT_FOUND)).isTrue();

        apply(new RegistryCommand.Register(LEASED));
        apply(new RegistryCommand.RemoveRetaining(KEY, offset, 100));
        assertThat(apply(disable).isApplied()).isTrue();
        apply(new RegistryCommand.Register(LEASED));
        assertThat(InstanceOverrides.of(instance())).isEqualTo(DISABLED);
    }

    @Test
    void clearingAnOverrideRestoresTheLatestStatusOfTheOwner() {
        for (ServiceInstanceStatus own : ServiceInstanceStatus.values()) {
            for (ServiceInstanceStatus override : ServiceInstanceStatus.values()) {
                apply(new RegistryCommand.Register(PERSISTENT.withDeclared(own)));
                apply(new RegistryCommand.OverrideStatus(KEY, override));
                apply(
                        new RegistryCommand.SetOverrides(
                                KEY, instance().revision(), InstanceOverrides.of(instance())));
                assertThat(instance().status()).isEqualTo(override);
                assertThat(PERSISTENT.withDeclared(override).matches(instance()))
                        .isEqualTo(own == override);
                apply(new RegistryCommand.RestoreStatus(KEY, ServiceInstanceStatus.UP));
                assertThat(instance().status()).isEqualTo(own);
                assertThat(instance().attributes()).isEqualTo(PERSISTENT.attributes());

                apply(new RegistryCommand.OverrideStatus(KEY, override));
                apply(new RegistryCommand.Register(PERSISTENT.withDeclared(override)));
                apply(new RegistryCommand.RestoreStatus(KEY, ServiceInstanceStatus.UP));
                assertThat(instance().status()).isEqualTo(override);
            }
        }
    }

    @Test
    void overrideOfAnEarlierReleaseIsClearedToTheFallback() {
        apply(new RegistryCommand.Register(LEASED));
        apply(new RegistryCommand.Override(KEY, ServiceInstanceStatus.DOWN));
        apply(new RegistryCommand.OverrideStatus(KEY, ServiceInstanceStatus.OUT_OF_SERVICE));
        apply(new RegistryCommand.RestoreStatus(KEY, ServiceInstanceStatus.UNKNOWN));
        assertThat(instance().isAwaitingStatus()).isTrue();
    }

    private Result<Long> putSetting(String service, String value) {
        return apply(
                new RegistryCommand.PutSettings(
                        "default", service, new TreeMap<>(Map.of("k", value))));
    }

    private RegisteredInstance instance() {
        return views.instance(KEY).orElseThrow();
    }

    private Result<Long> apply(RegistryCommand command) {
        offset++;
        Result<Long> outcome =
                machine.apply(
                                offset,
                                offset,
                                machine.decode(
                                        RegistryCommand.CODEC.levelOf(command),
                                        RegistryCommand.CODEC.encode(command)))
                        .reply();
        machine.publish(offset);
        return outcome;
    }

    @Test
    void tombstoneRejectsOnlyEarlierRegistrationsOfItsClientUntilItExpires() {
        InstanceRegistration late = LEASED.drained(15);
        apply(new RegistryCommand.CancelAsOf(KEY, late.holder(), 20, 100));
        apply(new RegistryCommand.CancelAsOf(KEY, late.holder(), 10, 100));
        assertThat(apply(new RegistryCommand.Register(late)).isApplied()).isFalse();
        assertThat(machine.heapBytes()).isPositive();

        offset += 100;
        apply(new RegistryCommand.ExpireOverrides());
        assertThat(machine.heapBytes()).isZero();

        for (InstanceRegistration other :
                List.of(LEASED, LEASED.drained(20), RegistryTestData.heldBy("other", late))) {
            apply(new RegistryCommand.CancelAsOf(KEY, late.holder(), 20, 100));
            assertThat(apply(new RegistryCommand.Register(other)).isApplied()).isTrue();
        }
    }
}
