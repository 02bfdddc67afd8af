package io.mainstay.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.cluster.PlacementCommand.Bootstrap;
import io.mainstay.kernel.cluster.PlacementCommand.Raise;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.NewerFormatException;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

class PlacementMachineTest {

    private static final Placement OWN = Placement.initial(3, 2);

    private final PlacementMachine machine = new PlacementMachine(OWN);
    private long offset;

    private Placement apply(PlacementMachine to, PlacementCommand command) {
        PlacementCommand decoded =
                to.decode(PlacementCommand.LEVEL, PlacementCommand.encode(command));
        assertThat(decoded).isEqualTo(command);
        return to.apply(++offset, 0, decoded).reply();
    }

    @Test
    void initialPlacementAppliesUntilTheLogHasOne() {
        assertThat(machine.isBootstrapped()).isFalse();
        assertThat(machine.applied()).isEqualTo(OWN);
        assertThat(machine.placement().level()).isEqualTo(FormatLevel.FIRST);
        assertThat(OWN.queues().groupOf("default", "orders"))
                .isEqualTo(1 + SlotMap.slotOf("default", "orders") % 3);
        assertThat(GroupKind.of(OWN.services().groupOf("default", "orders")))
                .isEqualTo(GroupKind.SERVICES);
    }

    @Test
    void firstBootstrapWins() {
        Placement first = Placement.initial(8, 8).withLevel(2, "0.1");
        assertThat(apply(machine, new Bootstrap(first))).isEqualTo(first);
        assertThat(apply(machine, new Bootstrap(Placement.initial(64, 8)))).isEqualTo(first);
        assertThat(machine.placement()).as("before it is published").isEqualTo(OWN);
        machine.publish(offset);
        assertThat(machine.placement()).isEqualTo(first);
        assertThat(machine.isBootstrapped()).isTrue();
    }

    @Test
    void levelOnlyRisesAndNamesTheRequiredRelease() {
        apply(machine, new Bootstrap(OWN.withLevel(2, "0.1")));
        apply(machine, new Raise(70, "0.9"));
        apply(machine, new Raise(6, "0.8"));
        assertThat(machine.applied().level()).isEqualTo(70);
        assertThat(machine.applied().requiredReleaseSuffix()).isEqualTo(", 0.9");
        assertThatThrownBy(() -> machine.decode(70, ByteBuffer.allocate(1)))
                .isInstanceOf(NewerFormatException.class)
                .hasMessageContaining("format level 70");
    }

    @Test
    void snapshotRestoresAllState() {
        apply(
                machine,
                new Bootstrap(Placement.initial(5, 4).withLevel(2, "0.1 (with a longer name)")));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.snapshot(
                piece -> {
                    byte[] copy = new byte[piece.remaining()];
                    piece.get(copy);
                    bytes.writeBytes(copy);
                });
        PlacementMachine restored = new PlacementMachine(OWN);
        restored.restore(machine.snapshotVersion(), ByteBuffer.wrap(bytes.toByteArray()));
        assertThat(restored.applied()).isEqualTo(machine.applied());
        assertThat(restored.digest()).isEqualTo(machine.digest());
        restored.publish(1);
        assertThat(restored.isBootstrapped()).isTrue();
    }
}
