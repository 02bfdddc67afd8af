package io.mainstay.server.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.cluster.Placement;
import io.mainstay.kernel.cluster.PlacementCommand;
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.server.health.ClusterStatusSnapshot;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class ReplicaMoversTest {

    /// Fails to open at the first attempt, as with a port that is still in use.
    private static final class SlowListeners implements DataListeners {
        int attempts;

        @Override
        public boolean areOpen() {
            return attempts >= 2;
        }

        @Override
        public void open() {
            attempts++;
        }

        @Override
        public void close() {
            throw new AssertionError("closed");
        }
    }

    private final PlacementMachine placement =
            new PlacementMachine(
                    Placement.initial(1, 1).withLevel(FormatLevel.AUTHORITIES, "0.2.0"));
    private final SlowListeners listeners = new SlowListeners();

    /// Choosing a mover touches no other part of the node.
    private final ReplicaMovers movers =
            new ReplicaMovers(null, null, placement, null, null, true, listeners);

    @Test
    void finalizingSwitchesTheMoverAndOpensTheListeners() {
        assertThat(movers.current()).isInstanceOf(WholeNodeMover.class);

        placement.apply(1, 0, new PlacementCommand.Raise(FormatLevel.V0_3, "0.3.0"));
        placement.publish(1);

        assertThat(movers.current()).isInstanceOf(PerGroupMover.class);
        assertThat(movers.servesData()).isTrue();
        for (int tick = 0; tick < 3; tick++) {
            movers.tick();
        }
        assertThat(listeners.attempts).isEqualTo(2);
    }

    @Test
    void snapshotKeepsTheMoverOfItsFormatLevel() {
        ClusterStatusSnapshot before =
                new ClusterStatusSnapshot(Map.of(), Map.of(), Map.of(), Map.of(), Map.of());
        ClusterStatusSnapshot after =
                before.withIntent(Map.of(1, DataGroup.settled(1, 1, List.of(1), 1)));

        assertThat(movers.of(before)).isInstanceOf(WholeNodeMover.class);
        assertThat(movers.of(after)).isInstanceOf(PerGroupMover.class);
    }
}
