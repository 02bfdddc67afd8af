package io.mainstay.head.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.ReservationQueue;
import io.mainstay.platform.sim.Fuzzer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;

import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;

/// Fuzzes the framing, and Kafka's own parsers behind the limits that we put before them.
class KafkaParsersFuzzTest {

    @Test
    void framingBeforeLogin() throws Exception {
        byte[] requests = {0, 0, 0, 4, 0, 18, 0, 3, 0, 0, 0, 6, 0, 3, 0, 9, 1, 1};

        Fuzzer.of(requests)
                .rejectingWith(DecoderException.class)
                .run(2_000, KafkaParsersFuzzTest::split);
    }

    private static void split(byte[] input) {
        EmbeddedChannel channel =
                new EmbeddedChannel(
                        new KafkaRequestDecoder(
                                100 << 20,
                                new ReservationQueue(MemoryPool.withLimit(1 << 20)),
                                MemoryPool.withLimit(1 << 20),
                                () -> false,
                                () -> {}));
        // Heap buffers count against the fuzzer's cap.
        channel.config().setAllocator(new UnpooledByteBufAllocator(false));
        try {
            int half = input.length / 2;
            channel.writeInbound(
                    Unpooled.wrappedBuffer(input, 0, half),
                    Unpooled.wrappedBuffer(input, half, input.length - half));
            ByteBuf sent = Unpooled.wrappedBuffer(input);
            for (Object request : channel.inboundMessages()) {
                assertThat(request).isEqualTo(sent.readSlice(sent.readInt()));
            }
        } finally {
            channel.finishAndReleaseAll();
        }
    }

    private static byte[] serialize(ApiMessage request, int version) {
        RequestHeader header =
                new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, "test", 1);
        return Utils.toArray(
                RequestUtils.serialize(
                        header.data(), header.headerVersion(), request, (short) version));
    }

    @Test
    void headersAndBodies() throws Exception {
        FetchRequestData fetch = new FetchRequestData();
        fetch.topics()
                .add(
                        new FetchRequestData.FetchTopic()
                                .setTopic("t")
                                .setPartitions(List.of(new FetchRequestData.FetchPartition())));
        DescribeGroupsRequestData groups =
                new DescribeGroupsRequestData().setGroups(List.of("a", "b"));

        Fuzzer.of(serialize(fetch, 4), serialize(fetch, 12), serialize(groups, 5))
                .rejectingWith(IOException.class, InvalidRequestException.class)
                .run(2_000, KafkaParsersFuzzTest::parseRequest);
    }

    private static void parseRequest(byte[] input) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(input);
        RequestContext context =
                new RequestContext(
                        BoundedRequestReader.parseHeader(bytes),
                        "test",
                        InetAddress.getLoopbackAddress(),
                        KafkaPrincipal.ANONYMOUS,
                        new ListenerName("TEST"),
                        SecurityProtocol.PLAINTEXT,
                        ClientInformation.EMPTY,
                        false);
        new BoundedRequestReader(bytes, 256 << 20).parse(context);
    }

    @Test
    void oauthBearerMessages() throws Exception {
        Fuzzer.ofText("n,a=annannannannannannannannannann,\1auth=Bearer a.b.c\1trace=1\1\1")
                .run(3_000, OAuthBearerVerifier::parse);
    }

    @Test
    void scramMessages() throws Exception {
        Fuzzer.ofText(
                        "n,a=annannannannannannannannannann,n=annannannannannannannannannann,r=nonce,x=1")
                // Without users, the exchange fails once the message is parsed.
                .run(
                        3_000,
                        input ->
                                assertThat(new ScramExchange("SCRAM-SHA-256", null).evaluate(input))
                                        .isNull());
    }
}
