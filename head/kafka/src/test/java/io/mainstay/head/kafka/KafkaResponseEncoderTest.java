package io.mainstay.head.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.topics.api.StoredRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.stream.ChunkedWriteHandler;

import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// Encodes responses with records, small enough for one buffer or needing many, and parses them
/// with Kafka's own classes.
class KafkaResponseEncoderTest {

    private static final short VERSION = 12;
    private static final int PARTITIONS = 3;

    private final Random random = new Random(1);

    /// Splits the bytes at random positions, as stored batches are split between heap and off-heap
    /// memory.
    private StoredRecords split(byte[] all) {
        return new StoredRecords() {
            @Override
            public int bytes() {
                return all.length;
            }

            @Override
            public List<ByteBuffer> parts() {
                List<ByteBuffer> parts = new ArrayList<>();
                for (int from = 0; from < all.length; ) {
                    int count = Math.min(all.length - from, random.nextInt(100_000));
                    ByteBuffer part = ByteBuffer.wrap(all, from, count).slice();
                    parts.add(
                            random.nextBoolean()
                                    ? part
                                    : ByteBuffer.allocateDirect(count).put(part).flip());
                    from += count;
                }
                return parts;
            }
        };
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 10_000, 40_000, 1_000_000})
    void recordsAreReadAsTheyWereStored(int bytes) {
        FetchableTopicResponse topic = new FetchableTopicResponse().setTopic("orders");
        List<byte[]> stored = new ArrayList<>();
        for (int i = 0; i < PARTITIONS; i++) {
            byte[] records = new byte[bytes];
            random.nextBytes(records);
            stored.add(records);
            topic.partitions()
                    .add(
                            new PartitionData()
                                    .setPartitionIndex(i)
                                    .setHighWatermark(i)
                                    .setRecords(
                                            new KafkaResponseEncoder.RecordsRef(split(records))));
        }
        FetchResponseData message = new FetchResponseData();
        message.responses().add(topic);

        EmbeddedChannel channel = new EmbeddedChannel(new ChunkedWriteHandler());
        RequestHeader asked = new RequestHeader(ApiKeys.FETCH, VERSION, "client", 7);
        channel.writeOutbound(KafkaResponseEncoder.write(channel.alloc(), asked, VERSION, message));
        ByteBuffer sent = readAllOutbound(channel);

        assertThat(sent.getInt()).isEqualTo(sent.remaining());
        assertThat(ResponseHeader.parse(sent, ApiKeys.FETCH.responseHeaderVersion(VERSION)))
                .extracting(ResponseHeader::correlationId)
                .isEqualTo(7);
        FetchResponseData read = new FetchResponseData(new ByteBufferAccessor(sent), VERSION);
        assertThat(sent.hasRemaining()).isFalse();
        List<PartitionData> partitions = read.responses().getFirst().partitions();
        assertThat(partitions).extracting(PartitionData::highWatermark).containsExactly(0L, 1L, 2L);
        for (int i = 0; i < PARTITIONS; i++) {
            assertThat(((MemoryRecords) partitions.get(i).records()).buffer())
                    .isEqualTo(ByteBuffer.wrap(stored.get(i)));
        }
    }

    private static ByteBuffer readAllOutbound(EmbeddedChannel channel) {
        ByteBuf all = Unpooled.buffer();
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            assertThat(part.readableBytes()).isLessThanOrEqualTo(ChunkedFetchResponse.CHUNK_BYTES);
            all.writeBytes(part);
            part.release();
        }
        return all.nioBuffer();
    }
}
