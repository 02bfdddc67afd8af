package io.mainstay.head.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.head.zookeeper.wire.JuteReader;
import io.mainstay.head.zookeeper.wire.MalformedRecordException;
import io.mainstay.head.zookeeper.wire.OpCode;
import io.mainstay.head.zookeeper.wire.ZooKeeperFrameDecoder;
import io.mainstay.platform.sim.Fuzzer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.Random;

/// Fuzzes the decoders with untrusted bytes. Every record is decoded or rejected, and no declared
/// length is trusted beyond the available bytes.
class DecoderFuzzTest {

    private static final int ROUNDS = Boolean.getBoolean("mainstay.long") ? 200_000 : 2_000;
    private static final int[] TYPES = {
        OpCode.CREATE,
        OpCode.CREATE_TTL,
        OpCode.DELETE,
        OpCode.SET_DATA,
        OpCode.SET_ACL,
        OpCode.CHECK,
        OpCode.MULTI
    };

    private static ByteBuf record() {
        ByteBuf record = Unpooled.buffer();
        text(record, "/a/b");
        record.writeInt(3).writeBytes(new byte[3]);
        record.writeInt(1).writeInt(31);
        text(record, "world");
        text(record, "anyone");
        return record.writeInt(0).writeLong(9);
    }

    private static void text(ByteBuf to, String text) {
        to.writeInt(text.length()).writeCharSequence(text, StandardCharsets.UTF_8);
    }

    @Test
    void writeRequests() throws Exception {
        ByteBuf multi = Unpooled.buffer().writeInt(OpCode.CREATE).writeByte(0).writeInt(-1);
        multi.writeBytes(record(), record().readableBytes() - Long.BYTES);
        multi.writeInt(-1).writeByte(1).writeInt(-1);

        Fuzzer.of(ByteBufUtil.getBytes(record()), ByteBufUtil.getBytes(multi))
                .run(2_000, DecoderFuzzTest::decodeAsEveryType);
    }

    private static void decodeAsEveryType(byte[] input) {
        for (int type : TYPES) {
            try {
                ZnodeWriteRequest.decode(type, new JuteReader(Unpooled.wrappedBuffer(input)));
            } catch (MalformedRecordException rejected) {
                assertThat(rejected.getMessage()).isNotEmpty();
            }
        }
    }

    @Test
    void connectRequests() throws Exception {
        ByteBuf request = Unpooled.buffer().writeInt(0).writeLong(5).writeInt(30_000).writeLong(7);
        request.writeInt(16).writeZero(16).writeBoolean(false);

        Fuzzer.of(ByteBufUtil.getBytes(request))
                .rejectingWith(MalformedRecordException.class)
                .run(2_000, input -> ZooKeeperConnectRequest.decode(Unpooled.wrappedBuffer(input)));
    }

    @Test
    void arbitraryBytesYieldFramesOrCloseTheConnection() {
        Random random = new Random(2);
        for (int i = 0; i < ROUNDS; i++) {
            EmbeddedChannel channel = new EmbeddedChannel(new ZooKeeperFrameDecoder(1_000));
            for (int part = 0; part < 10 && channel.isOpen(); part++) {
                byte[] bytes = new byte[random.nextInt(40)];
                random.nextBytes(bytes);
                if (bytes.length > 3 && random.nextBoolean()) {
                    bytes[0] = 0;
                    bytes[1] = 0;
                    bytes[2] = (byte) random.nextInt(8);
                }
                channel.writeInbound(Unpooled.wrappedBuffer(bytes));
            }
            for (Object got = channel.readInbound(); got != null; got = channel.readInbound()) {
                ReferenceCountUtil.release(got);
            }
            channel.finishAndReleaseAll();
        }
    }
}
