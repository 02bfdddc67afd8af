package io.mainstay.topics.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.topics.api.ReplicationStatus;
import io.mainstay.topics.api.ReplicationStatus.Quorum;
import io.mainstay.topics.api.ReplicationStatus.Replica;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

class ReplicaTrackerTest {

    private static final Quorum QUORUM =
            new Quorum(
                    1,
                    7,
                    100,
                    List.of(
                            new Replica(1, true, 101, 0, 0),
                            new Replica(2, true, 100, 5, 5),
                            new Replica(3, true, -1, -1, ReplicationStatus.MAX_LAG_MS + 1)));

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

    @Test
    void laggingAndUnreachableReplicasAreOutOfSync() {
        List<Integer> voters = List.of(1, 2, 3);
        assertThat(ReplicaTracker.inSync(voters, QUORUM, _ -> true)).containsExactly(1, 2);
        assertThat(ReplicaTracker.inSync(voters, QUORUM, node -> node != 2)).containsExactly(1);
        assertThat(ReplicaTracker.inSync(voters, null, node -> node != 2)).containsExactly(1, 3);
    }

    @Test
    void reportEncodingIsStable() {
        String unknown = "ffffffffffffffffff01";
        ByteBuffer golden =
                ByteBuffer.wrap(
                        HexFormat.of()
                                .parseHex(
                                        "010401076403"
                                                + "0101650000"
                                                + "0201640505"
                                                + "0301"
                                                + unknown
                                                + unknown
                                                + "914e"));
        assertThat(FieldCodec.of(Quorum.class).by(FieldCodec.INT).encode(Map.of(4, QUORUM)))
                .isEqualTo(golden);
        assertThat(FieldCodec.of(Quorum.class).by(FieldCodec.INT).decode(golden))
                .isEqualTo(Map.of(4, QUORUM));
    }
}
