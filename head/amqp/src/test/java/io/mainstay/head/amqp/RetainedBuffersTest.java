package io.mainstay.head.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mainstay.head.amqp.wire.AmqpFrameWriter;
import io.mainstay.head.amqp.wire.FrameType;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// A few bytes of input or output must not each keep a large buffer alive.
class RetainedBuffersTest {

    private static final int PART_BYTES = 4 << 10;

    @Test
    void aPartialMessageRetainsALimitedNumberOfReceiveBuffers() throws Exception {
        int parts = 64;
        byte[] body = new byte[parts * PART_BYTES];
        new Random(1).nextBytes(body);
        ContentAssembler assembler =
                new ContentAssembler(body.length, new PartialMessageBudget(body.length * 2L));
        assembler.onFrame(
                FrameType.METHOD,
                Unpooled.wrappedBuffer(new byte[] {0, 60, 0, 40, 0, 0, 0, 1, 'q', 0}));
        assembler.onFrame(
                FrameType.HEADER,
                Unpooled.buffer().writeInt(60 << 16).writeLong(body.length).writeShort(0));

        List<ByteBuf> received = new ArrayList<>();
        AmqpCommand publish = null;
        for (int i = 0; i < parts; i++) {
            ByteBuf buffer = Unpooled.buffer(1 << 20).writeBytes(body, i * PART_BYTES, PART_BYTES);
            publish = assembler.onFrame(FrameType.BODY, buffer.slice());
            if (!buffer.release()) {
                received.add(buffer);
            }
        }

        assertThat(received).hasSizeBetween(1, 33);
        assertThat(publish.content().bodyCopy()).isEqualTo(ByteBuffer.wrap(body));
        publish.content().release();
        assertThat(received).allMatch(buffer -> buffer.refCnt() == 0);
    }

    @Test
    void smallFlushesToAClientThatDoesNotReadShareAChunk() {
        UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(false);
        EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
        channel.config().setAllocator(allocator);
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        AmqpFrameWriter frames = new AmqpFrameWriter(channel.pipeline().firstContext(), 131_072);

        for (int i = 0; i < 1_000; i++) {
            frames.writeRaw(new byte[] {(byte) i});
            frames.flush(null);
            frames.flush(null);
        }

        assertThat(allocator.metric().usedDirectMemory() + allocator.metric().usedHeapMemory())
                .isLessThan(64 << 10);
        assertThat(channel.outboundMessages()).hasSize(1_000);
        for (int i = 0; i < 1_000; i++) {
            ByteBuf sent = channel.readOutbound();
            assertThat(ByteBufUtil.getBytes(sent)).containsExactly((byte) i);
            sent.release();
        }
        frames.release();
        assertThat(allocator.metric().usedDirectMemory() + allocator.metric().usedHeapMemory())
                .isZero();
    }

    @Test
    void pipelinedGetsWaitUntilTheClientReads() throws Exception {
        int messages = 48;
        try (AmqpFixture fixture = new AmqpFixture(new FakeMessaging());
                Connection connection = fixture.connect();
                RawAmqpClient slow = RawAmqpClient.open(fixture.head.port())) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("q", false, false, false, null);
            channel.confirmSelect();
            for (int i = 0; i < messages; i++) {
                channel.basicPublish("", "q", null, new byte[AmqpFixture.MESSAGE_MAX_BYTES]);
            }
            channel.waitForConfirmsOrDie(60_000);
            slow.method(1, 20, 10, ByteBuffer.allocate(1));
            for (int i = 0; i < messages; i++) {
                slow.method(1, 60, 70, ByteBuffer.wrap(new byte[] {0, 0, 1, 'q', 1}));
            }

            // Each round trip gives the server time for at least one more get.
            for (int i = 0; i < messages; i++) {
                assertThat(channel.messageCount("q")).isPositive();
            }
            for (int received = 0; received < messages; ) {
                RawAmqpClient.Frame frame = slow.read();
                received += frame.type() == FrameType.HEADER ? 1 : 0;
            }
            assertThat(channel.messageCount("q")).isZero();
        }
    }
}
