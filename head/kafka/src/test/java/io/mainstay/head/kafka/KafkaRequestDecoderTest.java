package io.mainstay.head.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.ReservationQueue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.TooLongFrameException;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

class KafkaRequestDecoderTest {

    private static final int LARGE = 2 << 20;
    private static final int MAX = 4 << 20;

    private final ReservationQueue memory = new ReservationQueue(MemoryPool.withLimit(3 << 20));

    private final MemoryPool buffers = MemoryPool.withLimit(MAX);

    private final class Client {
        final KafkaRequestDecoder decoder;
        final EmbeddedChannel channel;
        int resumed;

        Client(boolean authenticated) {
            decoder =
                    new KafkaRequestDecoder(
                            MAX, memory, buffers, () -> authenticated, () -> resumed++);
            channel = new EmbeddedChannel(decoder);
            channel.freezeTime();
        }

        Client beginLarge() {
            channel.writeInbound(Unpooled.buffer().writeInt(LARGE).writeByte(0));
            return this;
        }

        void finishLarge() {
            channel.writeInbound(Unpooled.wrappedBuffer(new byte[LARGE - 1]));
            assertThat(next()).hasSize(LARGE);
        }

        byte[] next() {
            ByteBuf request = channel.readInbound();
            byte[] bytes = ByteBufUtil.getBytes(request);
            request.release();
            return bytes;
        }
    }

    @Test
    void aSecondLargeRequestWaitsUntilTheFirstHasItsResponse() {
        Client first = new Client(true).beginLarge();
        Client second = new Client(true).beginLarge();
        assertThat(first.decoder.isPaused()).isFalse();
        assertThat(second.channel.config().isAutoRead()).isFalse();

        first.finishLarge();
        second.channel.runPendingTasks();
        assertThat(second.decoder.isPaused()).isTrue();

        first.decoder.onIdle();
        second.channel.runPendingTasks();
        assertThat(second.resumed).isEqualTo(1);
        second.finishLarge();
    }

    @Test
    void aStalledClientIsDisconnectedAndItsMemoryGoesToTheNext() {
        Client stalled = new Client(true).beginLarge();
        Client next = new Client(true).beginLarge();

        stalled.channel.advanceTimeBy(30, TimeUnit.SECONDS);
        stalled.channel.runPendingTasks();
        stalled.channel.runPendingTasks();
        next.channel.runPendingTasks();

        assertThat(stalled.channel.isOpen()).isFalse();
        assertThat(next.decoder.isPaused()).isFalse();
        next.finishLarge();
    }

    @Test
    void aLargeRequestNeedsAuthentication() {
        assertThatThrownBy(() -> new Client(false).beginLarge())
                .isInstanceOf(TooLongFrameException.class);
        assertThat(new Client(true).beginLarge().decoder.isPaused()).isFalse();
    }

    @Test
    void requestsComeWholeAndInOrderHoweverTheBytesAreSplit() {
        SplittableRandom random = new SplittableRandom(1);
        List<byte[]> sent = new ArrayList<>();
        ByteBuffer all = ByteBuffer.allocate(48 << 20);
        for (int i = 0; i < 30; i++) {
            int large = KafkaRequestDecoder.LARGE_BYTES + random.nextInt(-2, 3);
            byte[] request = new byte[random.nextBoolean() ? large : 1 + random.nextInt(100)];
            random.nextBytes(request);
            sent.add(request);
            all.putInt(request.length).put(request);
        }
        all.flip();
        Client client = new Client(true);
        List<byte[]> received = new ArrayList<>();
        while (all.hasRemaining()) {
            int max = List.of(3, 100_000, 3 << 20).get(random.nextInt(3));
            byte[] piece = new byte[Math.min(all.remaining(), 1 + random.nextInt(max))];
            all.get(piece);
            client.channel.writeInbound(Unpooled.wrappedBuffer(piece));
            while (!client.channel.inboundMessages().isEmpty()) {
                received.add(client.next());
            }
            client.decoder.onIdle();
        }
        assertThat(received).containsExactlyElementsOf(sent);
    }

    @Test
    void theBufferOfALargeRequestIsCountedUntilItIsCompleteOrItsClientHasGone() {
        Client client = new Client(true).beginLarge();
        assertThat(buffers.usedBytes()).isEqualTo(LARGE);
        client.finishLarge();
        assertThat(buffers.usedBytes()).isZero();

        client.decoder.onIdle();
        client.beginLarge().channel.close();
        assertThat(buffers.usedBytes()).isZero();
    }
}
