package io.mainstay.head.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.head.zookeeper.wire.JuteReader;
import io.mainstay.head.zookeeper.wire.MalformedRecordException;
import io.mainstay.head.zookeeper.wire.OpCode;
import io.mainstay.head.zookeeper.wire.ZooKeeperFrameDecoder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.Random;

/// Fuzzes the decoders with untrusted bytes. Every record is decoded or rejected, and no declared
/// length is trusted beyond the available bytes.
class DecoderFuzzTest {

    private static final int ROUNDS = Boolean.getBoolean("mainstay.long") ? 5_000_000 : 200_000;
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

    private static void corrupt(ByteBuf record, Random random) {
        for (int i = random.nextInt(4); i > 0; i--) {
            record.setByte(random.nextInt(record.writerIndex()), random.nextInt());
        }
        if (random.nextInt(4) == 0) {
            record.writerIndex(random.nextInt(record.writerIndex() + 1));
        }
    }

    @Test
    void everyRecordIsDecodedOrRejected() {
        Random random = new Random(1);
        int refused = 0;
        for (int i = 0; i < ROUNDS; i++) {
            int type = TYPES[random.nextInt(TYPES.length)];
            ByteBuf record = type == OpCode.MULTI ? Unpooled.buffer() : record();
            if (type == OpCode.MULTI) {
                record.writeInt(OpCode.CREATE).writeByte(0).writeInt(-1).writeBytes(record());
                record.writeInt(-1).writeByte(1).writeInt(-1);
            }
            corrupt(record, random);
            try {
                ZnodeWriteRequest.decode(type, new JuteReader(record));
                record.readerIndex(0);
                ZooKeeperConnectRequest.decode(record);
            } catch (MalformedRecordException expected) {
                refused++;
            }
        }
        assertThat(refused).isBetween(ROUNDS / 10, ROUNDS);
    }

    @Test
    void arbitraryBytesYieldFramesOrCloseTheConnection() {
        Random random = new Random(2);
        for (int i = 0; i < ROUNDS / 100; i++) {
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
