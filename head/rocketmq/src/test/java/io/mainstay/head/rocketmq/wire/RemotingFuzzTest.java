package io.mainstay.head.rocketmq.wire;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.luben.zstd.Zstd;

import io.mainstay.platform.sim.Fuzzer;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.StoredMessage;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import net.jpountz.lz4.LZ4FrameOutputStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.zip.DeflaterOutputStream;

class RemotingFuzzTest {
    private static final int INPUTS = 3_000;
    private static final byte[] BODY = "a body, a body, a body".getBytes(UTF_8);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void frames(boolean isBinary) throws Exception {
        RemotingCommand sample =
                new RemotingCommand(
                        310, "GO", 409, 7, 2, isBinary, "größe", Map.of("i", "TAGS\1杭州\2"), BODY);
        byte[] frame = RemotingCodec.encode(sample);
        assertThat(RemotingCodec.decode(frame)).usingRecursiveComparison().isEqualTo(sample);

        Fuzzer.of(frame)
                .rejectingWith(BrokerException.class)
                .run(
                        INPUTS,
                        input -> {
                            RemotingCodec.peekHeader(Unpooled.wrappedBuffer(input));
                            RemotingCodec.encode(RemotingCodec.decode(input));
                        });
    }

    @Test
    void batchesAndProperties() throws Exception {
        byte[] properties = "TAGS\1a\2KEYS\1b c".getBytes(UTF_8);
        byte[] batch =
                ByteBufUtil.getBytes(
                        Unpooled.buffer()
                                .writeZero(16)
                                .writeInt(BODY.length)
                                .writeBytes(BODY)
                                .writeShort(properties.length)
                                .writeBytes(properties));

        Fuzzer.of(batch)
                .rejectingWith(BrokerException.class)
                .run(
                        INPUTS,
                        input ->
                                MessageCodec.decodeBatch(
                                        new Message(input, Map.of(), 0, 0, "", 0)));
    }

    /// Any Kafka producer can set the header that has the host.
    @Test
    void bornHosts() throws Exception {
        InetSocketAddress store = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

        Fuzzer.ofText("10.0.0.1:80", "[fe80::1%eth0]:80", "::ffff:1.2.3.4:80")
                .run(
                        INPUTS,
                        input -> {
                            Message message =
                                    new Message(BODY, Map.of(), 0, 0, new String(input, UTF_8), 0);
                            MessageCodec.encode(
                                    List.of(new StoredMessage("t", 0, 0, 1, 0, message)), store);
                        });
    }

    @Test
    void jsonBodies() throws Exception {
        Fuzzer.ofText("{\"clientID\":\"c\",\"mqSet\":[{\"queueId\":1.5e3}],0:null}")
                .rejectingWith(BrokerException.class)
                .run(INPUTS, RemotingJson::parse);
    }

    @Test
    void compressedBodies() throws Exception {
        ByteArrayOutputStream zlib = new ByteArrayOutputStream();
        ByteArrayOutputStream lz4 = new ByteArrayOutputStream();
        try (var deflater = new DeflaterOutputStream(zlib);
                var frames =
                        new LZ4FrameOutputStream(lz4, LZ4FrameOutputStream.BLOCKSIZE.SIZE_64KB)) {
            deflater.write(BODY);
            frames.write(BODY);
        }
        for (var sample :
                Map.of(
                                0x301,
                                zlib.toByteArray(),
                                0x101,
                                lz4.toByteArray(),
                                0x201,
                                Zstd.compress(BODY))
                        .entrySet()) {
            Fuzzer.of(sample.getValue())
                    .rejectingWith(BrokerException.class)
                    .allocating(24 << 20)
                    .run(INPUTS / 10, input -> BodyCompression.decompress(input, sample.getKey()));
        }
    }
}
