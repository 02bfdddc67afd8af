package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.TestNode;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.DataInputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/// Sends each request in its oldest version, whose response format lacks the fields that were added
/// later.
class OldestVersionsTest {

    private static final String TOPIC = "old";

    /// As in Kafka, a node is named as the coordinator before it has loaded the groups.
    private static final Set<Errors> COORDINATOR_STARTING =
            Set.of(
                    Errors.NOT_COORDINATOR,
                    Errors.COORDINATOR_NOT_AVAILABLE,
                    Errors.COORDINATOR_LOAD_IN_PROGRESS);

    @TempDir Path directory;

    private static List<ApiMessage> requests() {
        return List.of(
                new ApiVersionsRequestData(),
                new MetadataRequestData()
                        .setTopics(List.of(new MetadataRequestTopic().setName(TOPIC))),
                new ListOffsetsRequestData()
                        .setReplicaId(-1)
                        .setTopics(
                                List.of(
                                        new ListOffsetsTopic()
                                                .setName(TOPIC)
                                                .setPartitions(
                                                        List.of(
                                                                new ListOffsetsPartition()
                                                                        .setTimestamp(-1))))),
                new FetchRequestData()
                        .setReplicaId(-1)
                        .setTopics(
                                List.of(
                                        new FetchTopic()
                                                .setTopic(TOPIC)
                                                .setPartitions(
                                                        List.of(
                                                                new FetchPartition()
                                                                        .setPartitionMaxBytes(
                                                                                1_000))))),
                new FindCoordinatorRequestData().setKey("readers"),
                new ListGroupsRequestData(),
                new DescribeGroupsRequestData().setGroups(List.of("readers")),
                new DescribeConfigsRequestData()
                        .setResources(
                                List.of(
                                        new DescribeConfigsResource()
                                                .setResourceType((byte) 2)
                                                .setResourceName(TOPIC))));
    }

    private static Set<Errors> errorsOf(RawKafkaClient client, ApiMessage request)
            throws Exception {
        client.send(request, ApiKeys.forId(request.apiKey()).oldestVersion());
        return client.receive(AbstractResponse.class).errorCounts().keySet();
    }

    @Test
    void eachRequestIsServedInItsOldestVersion() throws Exception {
        try (TestNode node = EmbeddedNode.start(directory)) {
            try (KafkaProducer<String, String> producer = KafkaClientsTest.producer(node)) {
                producer.send(new ProducerRecord<>(TOPIC, "value")).get();
            }
            try (RawKafkaClient client = new RawKafkaClient(node)) {
                for (ApiMessage request : requests()) {
                    ApiKeys key = ApiKeys.forId(request.apiKey());
                    Set<Errors> errors =
                            await().until(
                                            () -> errorsOf(client, request),
                                            found ->
                                                    Collections.disjoint(
                                                            found, COORDINATOR_STARTING));
                    assertThat(errors).as(key.name).isSubsetOf(Errors.NONE);
                }
            }
        }
    }

    @Test
    void unknownVersionGetsAVersionZeroResponse() throws Exception {
        try (TestNode node = EmbeddedNode.start(directory);
                Socket socket = new Socket("127.0.0.1", node.kafkaPort())) {
            ByteBuffer later = ByteBuffer.allocate(15);
            later.putInt(11).putShort(ApiKeys.API_VERSIONS.id).putShort((short) 99).putInt(7);
            socket.getOutputStream().write(later.putShort((short) 0).put((byte) 0).array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] response = in.readNBytes(in.readInt());
            ApiVersionsResponseData told =
                    ((ApiVersionsResponse)
                                    AbstractResponse.parseResponse(
                                            ByteBuffer.wrap(response),
                                            new RequestHeader(
                                                    ApiKeys.API_VERSIONS, (short) 0, "", 7)))
                            .data();
            assertThat(told.errorCode()).isEqualTo((short) 35);
            assertThat(told.apiKeys()).isNotEmpty();
        }
    }
}
