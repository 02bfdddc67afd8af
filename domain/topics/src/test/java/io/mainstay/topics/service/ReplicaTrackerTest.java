package io.mainstay.topics.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.topics.api.ReplicationStatus;

import org.junit.jupiter.api.Test;

import java.util.List;

class ReplicaTrackerTest {

    @Test
    void reassignmentIncludesTheNodesWhoseMoveHasNotBegun() {
        DataGroup moving =
                new DataGroup(
                        1,
                        3,
                        DataGroup.State.ACTIVE,
                        2,
                        List.of(1, 3, 4),
                        List.of(4),
                        List.of(2),
                        true,
                        1);

        assertThat(
                        ReplicaTracker.reassignment(
                                moving, List.of(1, 2, 3), List.of(1, 4, 5), List.of(5)))
                .isEqualTo(new ReplicationStatus.Reassignment(List.of(4, 5), List.of(2, 3)));
    }
}
