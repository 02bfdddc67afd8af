package io.mainstay.head.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.topics.api.AclSet;
import io.mainstay.topics.api.KafkaAcl;

import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;
import org.junit.jupiter.api.Test;

import java.util.List;

class KafkaAclAuthorizerTest {
    @Test
    void movesAndElectionsOmitTopicsThatTheUserMayNotDescribe() {
        var onlyAnn =
                new KafkaAcl(
                        KafkaAcl.TOPIC,
                        KafkaAcl.LITERAL,
                        "secret",
                        "User:ann",
                        KafkaAcl.ANY,
                        KafkaAcl.ALL,
                        KafkaAcl.ALLOW);
        var bob =
                new KafkaPermissions(
                        new Principal("bob", Role.OPERATOR),
                        new AclSet(List.of(onlyAnn)),
                        "127.0.0.1");
        var moves = new ListPartitionReassignmentsResponseData();
        var elections = new ElectLeadersResponseData();
        for (String topic : List.of("secret", "open")) {
            moves.topics().add(new OngoingTopicReassignment().setName(topic));
            elections.replicaElectionResults().add(new ReplicaElectionResult().setTopic(topic));
        }

        KafkaAclAuthorizer.removeUnauthorized(bob, moves);
        KafkaAclAuthorizer.removeUnauthorized(bob, elections);

        assertThat(moves.topics())
                .extracting(OngoingTopicReassignment::name)
                .containsExactly("open");
        assertThat(elections.replicaElectionResults())
                .extracting(ReplicaElectionResult::topic)
                .containsExactly("open");
    }
}
