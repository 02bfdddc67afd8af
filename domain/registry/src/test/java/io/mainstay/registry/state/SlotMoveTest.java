package io.mainstay.registry.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.registry.RegistryTestData;
import io.mainstay.registry.api.InstanceOverrides;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.command.MovedItem;
import io.mainstay.registry.command.RegistryCommand;
import io.mainstay.registry.command.RegistryCommand.FreezeSlots;
import io.mainstay.registry.command.RegistryCommand.ImportSlots;
import io.mainstay.registry.command.RegistryCommand.SettleSlots;
import io.mainstay.registry.command.ShardMapCommand;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

class SlotMoveTest {
    private static final ServiceName NAME = new ServiceName("default", "ORDERS");
    private static final Set<Integer> SLOTS = Set.of(SlotOwnership.slotOf(NAME));

    private final Group source = new Group(SlotOwnership.ALL, 5_000);
    private final Group target = new Group(SlotOwnership.NONE, 0);

    /// Restarts from a snapshot after each command of a move.
    private static final class Group {
        private final SlotOwnership initial;
        RegistryMachine machine;
        private long offset;

        Group(SlotOwnership initial, long offset) {
            this.initial = initial;
            this.machine = new RegistryMachine(_ -> {}, initial);
            this.offset = offset;
        }

        Result<Long> apply(RegistryCommand command) {
            Result<Long> result =
                    machine.apply(
                                    ++offset,
                                    1,
                                    RegistryCommand.CODEC.decode(
                                            RegistryCommand.CODEC.encode(command)))
                            .reply();
            if (RegistryCommand.serviceOf(command) == null) {
                ByteBuffer snapshot = ByteBuffer.allocate(1 << 20);
                machine.snapshot(snapshot::put);
                int version = machine.writtenVersion();
                machine = new RegistryMachine(_ -> {}, initial);
                machine.restore(version, snapshot.flip());
            }
            machine.publish(offset);
            return result;
        }

        Result<Long> register(String id) {
            return apply(
                    new RegistryCommand.Register(
                            RegistryTestData.registration(NAME.service(), id, "a", "1")));
        }
    }

    /// Imports each page twice, and returns their number.
    private int copy(long move) {
        long revision = source.apply(new FreezeSlots(move, SLOTS)).orElse(-1L);
        for (int pages = 0, from = 0; ; pages++) {
            List<MovedItem> items = source.machine.slots().export(move, from);
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThat(target.apply(new ImportSlots(move, SLOTS, revision, items)).isApplied())
                        .isTrue();
            }
            if (items.isEmpty()) {
                return pages;
            }
            from += items.size();
        }
    }

    @Test
    void moveKeepsInstancesSettingsAndOverridesAndRaisesTheRevision() {
        IntStream.range(0, 1_000).forEach(number -> source.register("i" + number));
        source.apply(
                new RegistryCommand.PutSettings(
                        "default", "ORDERS", new TreeMap<>(Map.of("k", "v"))));
        source.apply(
                new RegistryCommand.RetainOverrides(
                        RegistryTestData.key("ORDERS", "later"),
                        InstanceOverrides.NONE.withStatus(ServiceInstanceStatus.OUT_OF_SERVICE),
                        60_000));
        ServiceInstancesView before = source.machine.slots().view(NAME);

        assertThat(copy(1)).isGreaterThan(1);
        assertThat(List.of(source, target))
                .allSatisfy(
                        group -> {
                            assertThat(group.register("early").isRetriable()).isTrue();
                            assertThat(group.machine.slots().view(NAME)).isEqualTo(before);
                        });
        source.apply(new SettleSlots(1, false));
        target.apply(new SettleSlots(1, true));

        assertThat(source.machine.heapBytes()).isZero();
        assertThat(source.register("late").isRetriable()).isTrue();
        assertThat(target.register("later").orElse(0L)).isGreaterThan(before.revision());
        assertThat(target.machine.slots().find(NAME, "later").status())
                .isEqualTo(ServiceInstanceStatus.OUT_OF_SERVICE);
        assertThat(target.machine.settings().of(NAME)).containsEntry("k", "v");
    }

    @Test
    void onlyADecisionMakesAMapNewer() {
        ShardMap copying =
                ShardMap.EMPTY.after(
                        new ShardMapCommand.Begin(
                                0, new ShardMapCommand.SlotMove(1, 1, 2, SLOTS), false));
        ShardMap committed = copying.after(new ShardMapCommand.Decide(1, true));

        assertThat(copying.isAfter(ShardMap.EMPTY)).isFalse();
        assertThat(committed.isAfter(copying)).isTrue();
        assertThat(committed.after(new ShardMapCommand.Decide(1, false))).isNull();
    }

    @Test
    void commandsOfACancelledMoveHaveNoLaterEffect() {
        source.register("gone");
        copy(1);
        source.apply(new SettleSlots(1, true));
        assertThat(source.apply(new FreezeSlots(1, SLOTS)).isApplied()).isFalse();
        source.apply(new RegistryCommand.Cancel(RegistryTestData.key("ORDERS", "gone")));
        source.register("kept");

        copy(2);
        target.apply(new SettleSlots(1, false));
        assertThat(target.apply(new ImportSlots(1, SLOTS, 1, List.of())).isApplied()).isFalse();
        target.apply(new SettleSlots(2, true));

        assertThat(target.machine.slots().view(NAME).instances())
                .extracting(each -> each.key().instanceId())
                .containsExactly("kept");
    }
}
