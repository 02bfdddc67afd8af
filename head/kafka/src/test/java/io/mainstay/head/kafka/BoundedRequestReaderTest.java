package io.mainstay.head.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;

class BoundedRequestReaderTest {

    /// Allows 1,000 elements and 160,000 copied bytes.
    private static final long HEAP_BYTES = 2_560_000;

    private static AbstractRequest parse(ApiMessage request, int version) throws IOException {
        RequestContext context =
                new RequestContext(
                        new RequestHeader(
                                ApiKeys.forId(request.apiKey()), (short) version, "test", 1),
                        "test",
                        InetAddress.getLoopbackAddress(),
                        KafkaPrincipal.ANONYMOUS,
                        new ListenerName("TEST"),
                        SecurityProtocol.PLAINTEXT,
                        ClientInformation.EMPTY,
                        false);
        ByteBuffer bytes = MessageUtil.toByteBufferAccessor(request, (short) version).buffer();
        return new BoundedRequestReader(bytes, HEAP_BYTES).parse(context);
    }

    private static OffsetFetchRequestData offsetFetch(int topics, int partitions) {
        OffsetFetchRequestTopic topic =
                new OffsetFetchRequestTopic()
                        .setName("t")
                        .setPartitionIndexes(Collections.nCopies(partitions, 1 << 30));
        return new OffsetFetchRequestData()
                .setGroupId("g")
                .setTopics(Collections.nCopies(topics, topic));
    }

    /// Version 7 has compact arrays, and version 5 has not.
    @Test
    void theElementsOfNestedArraysAreSummedExactly() throws IOException {
        for (int version : List.of(5, 7)) {
            assertThat(parse(offsetFetch(10, 99), version).data()).isEqualTo(offsetFetch(10, 99));
            assertThatThrownBy(() -> parse(offsetFetch(11, 90), version))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("OffsetFetch")
                    .hasMessageContaining("more than 1000 elements");
        }
    }

    @Test
    void taggedFieldsCountAsElements() {
        OffsetFetchRequestData request = offsetFetch(501, 0);
        request.topics().getFirst().unknownTaggedFields().add(new RawTaggedField(9, new byte[0]));
        assertThatThrownBy(() -> parse(request, 7)).hasMessageContaining("more than 1000 elements");
    }

    @Test
    void elementsWithLargeResponsesWeighMore() {
        DescribeConfigsRequestData request =
                new DescribeConfigsRequestData()
                        .setResources(Collections.nCopies(50, new DescribeConfigsResource()));
        assertThatThrownBy(() -> parse(request, 4)).hasMessageContaining("more than 1000 elements");
    }

    @Test
    void stringsAreLimitedInTotal() {
        DescribeGroupsRequestData request =
                new DescribeGroupsRequestData()
                        .setGroups(Collections.nCopies(6, "g".repeat(30_000)));
        assertThatThrownBy(() -> parse(request, 5)).hasMessageContaining("more than 160000 bytes");
    }

    @Test
    void recordsDoNotCount() throws IOException {
        ProduceRequestData request = new ProduceRequestData();
        MemoryRecords records = MemoryRecords.readableRecords(ByteBuffer.allocate(1 << 20));
        request.topicData()
                .add(
                        new TopicProduceData()
                                .setName("t")
                                .setPartitionData(
                                        List.of(new PartitionProduceData().setRecords(records))));
        for (int version : List.of(8, 12)) {
            assertThat(parse(request, version).apiKey()).isEqualTo(ApiKeys.PRODUCE);
        }
    }

    @Test
    void aRequestCannotMultiplyTheStateOfAGroup() throws IOException {
        DescribeGroupsRequestData request = new DescribeGroupsRequestData();

        assertThat(parse(request.setGroups(List.of("g", "g")), 5).data()).isEqualTo(request);
        assertThatThrownBy(() -> parse(request.setGroups(Collections.nCopies(100, "g")), 5))
                .isInstanceOf(IOException.class);
    }
}
