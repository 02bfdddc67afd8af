package io.mainstay.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.RaftGroup.Role;

import org.junit.jupiter.api.Test;

class NodeHealthTest {

    @Test
    void severalDownRaftGroupsProduceOneMessage() {
        assertThat(NodeHealth.groupsDown("meta", Role.FENCED, 0))
                .isEqualTo(
                        "Raft group meta is out of service (FENCED): the data in it accepts no changes, and reads can fail");
        assertThat(NodeHealth.groupsDown("meta", Role.FENCED, 17))
                .isEqualTo(
                        "Raft group meta is out of service (FENCED), and 17 more: the data in them accepts no changes, and reads can fail");
    }
}
