package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Tests queues of type `stream`, which any consumer can read repeatedly from any offset.
@AmqpTest
class StreamsTest {
    private static final int MESSAGES = 50;

    private static String stream(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel, Map.of("x-queue-type", "stream"));
        channel.confirmSelect();
        for (int i = 0; i < MESSAGES; i++) {
            AmqpTestContext.publish(
                    channel, "", queue, MessageProperties.MINIMAL_PERSISTENT_BASIC, "m" + i);
        }
        channel.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
        return queue;
    }

    private static RecordingConsumer read(AmqpTestContext amqp, String queue, Object offset)
            throws Exception {
        Channel channel = amqp.channel();
        channel.basicQos(100);
        return RecordingConsumer.on(channel, queue, false, Map.of("x-stream-offset", offset));
    }

    private static List<String> from(int first) {
        return IntStream.range(first, MESSAGES).mapToObj(i -> "m" + i).toList();
    }

    @Test
    void everyReaderGetsAllMessages(AmqpTestContext amqp) throws Exception {
        String queue = stream(amqp);
        for (int reader = 0; reader < 3; reader++) {
            RecordingConsumer inbox = read(amqp, queue, "first");
            Delivery first = inbox.next();
            assertThat(AmqpTestContext.text(first.getBody())).isEqualTo("m0");
            assertThat(first.getProperties().getHeaders()).containsEntry("x-stream-offset", 0L);
            assertThat(inbox.nextTexts(MESSAGES - 1)).isEqualTo(from(1));
        }
    }

    @Test
    void aReaderMayBeginAtAnOffset(AmqpTestContext amqp) throws Exception {
        String queue = stream(amqp);
        assertThat(read(amqp, queue, 20).nextTexts(MESSAGES - 20)).isEqualTo(from(20));
    }

    @Test
    void aReaderMayBeginAtATime(AmqpTestContext amqp) throws Exception {
        String queue = stream(amqp);
        assertThat(read(amqp, queue, new Date(0)).nextTexts(MESSAGES)).isEqualTo(from(0));
    }

    @Test
    void readerMayStartAtTheNextMessage(AmqpTestContext amqp) throws Exception {
        String queue = stream(amqp);
        RecordingConsumer next = read(amqp, queue, "next");
        RecordingConsumer usual = RecordingConsumer.on(prefetching(amqp), queue);
        AmqpTestContext.send(amqp.channel(), queue, "new");
        assertThat(next.nextText()).isEqualTo("new");
        assertThat(usual.nextText()).isEqualTo("new");
    }

    private static Channel prefetching(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        channel.basicQos(10);
        return channel;
    }

    @Test
    void ackFreesPrefetchAndRemovesNothing(AmqpTestContext amqp) throws Exception {
        String queue = stream(amqp);
        Channel channel = amqp.channel();
        channel.basicQos(5);
        RecordingConsumer inbox =
                RecordingConsumer.on(channel, queue, false, Map.of("x-stream-offset", "first"));
        for (int i = 0; i < MESSAGES; i++) {
            Delivery delivery = inbox.next();
            assertThat(AmqpTestContext.text(delivery.getBody())).isEqualTo("m" + i);
            channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
        }
        assertThat(read(amqp, queue, "first").nextTexts(MESSAGES)).isEqualTo(from(0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nackFreesPrefetchLikeAnAck(boolean inTransactions, AmqpTestContext amqp) throws Exception {
        String queue = stream(amqp);
        Channel channel = amqp.channel();
        channel.basicQos(5);
        if (inTransactions) {
            channel.txSelect();
        }
        RecordingConsumer inbox =
                RecordingConsumer.on(channel, queue, false, Map.of("x-stream-offset", "first"));
        for (int i = 0; i < MESSAGES; i++) {
            Delivery delivery = inbox.next();
            assertThat(AmqpTestContext.text(delivery.getBody())).isEqualTo("m" + i);
            long tag = delivery.getEnvelope().getDeliveryTag();
            if (i % 2 == 0) {
                channel.basicNack(tag, false, i % 4 == 0);
            } else {
                channel.basicReject(tag, i % 4 == 1);
            }
            if (inTransactions) {
                channel.txCommit();
            }
        }
        assertThat(read(amqp, queue, "first").nextTexts(MESSAGES)).isEqualTo(from(0));
    }

    @Test
    void offsetArgumentSelectsTheStartPosition(AmqpTestContext amqp) throws Exception {
        String queue = stream(amqp);
        assertThat(read(amqp, queue, "last").next().getProperties().getHeaders())
                .containsEntry("x-stream-offset", MESSAGES - 1L);
        assertThat(read(amqp, queue, "1h").nextTexts(MESSAGES)).isEqualTo(from(0));
        assertThat(read(amqp, queue, -1).nextTexts(MESSAGES)).isEqualTo(from(0));
        RecordingConsumer behindTheEnd = read(amqp, queue, MESSAGES + 1L);
        RecordingConsumer inTheFuture =
                read(amqp, queue, new Date(System.currentTimeMillis() + 86_400_000));
        AmqpTestContext.send(amqp.channel(), queue, "new", "newer");
        assertThat(behindTheEnd.nextText()).isEqualTo("newer");
        assertThat(inTheFuture.nextText()).isEqualTo("new");
        for (Object wrong : new Object[] {"5", "1x", "foo"}) {
            Channel channel = prefetching(amqp);
            ExpectedClose.verify(
                    ExpectedClose.channel(
                            406,
                            "invalid arg 'x-stream-offset' for queue '%s' in vhost '/': {invalid_stream_offset_arg,{longstr,<<\"%s\">>}}"
                                    .formatted(queue, wrong)),
                    channel,
                    () ->
                            RecordingConsumer.on(
                                    channel, queue, false, Map.of("x-stream-offset", wrong)));
        }
    }

    @Test
    void aNackThatIsRolledBackCanBeMadeAgain(AmqpTestContext amqp) throws Exception {
        String queue = stream(amqp);
        Channel channel = prefetching(amqp);
        channel.txSelect();
        RecordingConsumer inbox =
                RecordingConsumer.on(channel, queue, false, Map.of("x-stream-offset", "first"));
        long tag = inbox.next().getEnvelope().getDeliveryTag();
        channel.basicNack(tag, false, true);
        channel.txRollback();
        channel.basicReject(tag, false);
        channel.txCommit();
        // The prefetch count, plus one for the slot that the reject freed.
        assertThat(inbox.nextTexts(10)).isEqualTo(from(1).subList(0, 10));
    }

    @Test
    void transactedAcksFreePrefetch(AmqpTestContext amqp) throws Exception {
        String queue = stream(amqp);
        Channel channel = amqp.channel();
        channel.basicQos(3);
        channel.txSelect();
        RecordingConsumer inbox =
                RecordingConsumer.on(channel, queue, false, Map.of("x-stream-offset", "first"));
        for (int i = 0; i < MESSAGES; i++) {
            Delivery delivery = inbox.next();
            assertThat(AmqpTestContext.text(delivery.getBody())).isEqualTo("m" + i);
            assertThat(delivery.getEnvelope().isRedeliver()).isFalse();
            channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
            channel.txCommit();
        }
        assertThat(AmqpTestContext.readyCount(channel, queue)).isEqualTo(MESSAGES);
    }

    @Test
    void readersAreNotCountedAndAreNotifiedOfDeletion(AmqpTestContext amqp) throws Exception {
        String queue = stream(amqp);
        RecordingConsumer one = RecordingConsumer.on(prefetching(amqp), queue);
        Channel channel = prefetching(amqp);
        RecordingConsumer exclusive = RecordingConsumer.exclusive(channel, queue);
        assertThat(channel.queueDeclarePassive(queue).getConsumerCount()).isZero();
        channel.queueDelete(queue, true, true);
        assertThat(one.awaitCancelled()).isTrue();
        assertThat(exclusive.awaitCancelled()).isTrue();
    }

    @Test
    void retentionBySizeAndAgeKeepsOffsets(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String small =
                amqp.queue(channel, Map.of("x-queue-type", "stream", "x-max-length-bytes", 1_000));
        String young = amqp.queue(channel, Map.of("x-queue-type", "stream", "x-max-age", "2s"));
        for (int i = 0; i < 200; i++) {
            AmqpTestContext.send(channel, small, "%0100d".formatted(i));
        }
        AmqpTestContext.sendConfirmed(channel, young, "old");
        Conditions.await(
                "the stream to be cut off",
                AmqpTestContext.TIMEOUT,
                () ->
                        AmqpTestContext.readyCount(channel, small) == 10
                                && AmqpTestContext.readyCount(channel, young) == 0);
        AmqpTestContext.sendConfirmed(channel, young, "new");
        Delivery first = read(amqp, small, "first").next();
        assertThat(first.getProperties().getHeaders()).containsEntry("x-stream-offset", 190L);
        assertThat(AmqpTestContext.text(first.getBody())).isEqualTo("%0100d".formatted(190));
        Delivery second = read(amqp, young, 0).next();
        assertThat(second.getProperties().getHeaders()).containsEntry("x-stream-offset", 1L);
    }

    @Test
    void largeMessagesAreReadAsOthers(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String queue = amqp.queue(channel, Map.of("x-queue-type", "stream"));
        String large = "x".repeat(3 << 20);
        AmqpTestContext.sendConfirmed(channel, queue, "before", large, "between", large, "after");
        assertThat(read(amqp, queue, "first").nextTexts(5))
                .containsExactly("before", large, "between", large, "after");
        assertThat(read(amqp, queue, 3).nextText()).isEqualTo(large);
    }

    /// The stream is larger than what the node keeps in memory, so it is read partly from index
    /// files. Other clients publish and read meanwhile.
    @Test
    void manyReadersReadALongStreamFromItsBeginning(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String queue = amqp.queue(channel, Map.of("x-queue-type", "stream"));
        int messages = 20_000;
        for (int i = 0; i < messages; i++) {
            AmqpTestContext.send(channel, queue, Integer.toString(i));
            if (i % 1_000 == 999) {
                channel.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
            }
        }
        List<RecordingConsumer> inboxes = new ArrayList<>();
        List<Channel> channels = new ArrayList<>();
        for (int reader = 0; reader < 5; reader++) {
            Channel its = amqp.channel();
            its.basicQos(200);
            channels.add(its);
            inboxes.add(
                    RecordingConsumer.on(
                            its, queue, false, Map.of("x-stream-offset", reader * 1_000)));
        }
        for (int reader = 0; reader < inboxes.size(); reader++) {
            for (int i = reader * 1_000; i < messages; i++) {
                Delivery delivery = inboxes.get(reader).next();
                assertThat(AmqpTestContext.text(delivery.getBody())).isEqualTo(Integer.toString(i));
                if (i % 100 == 99) {
                    channels.get(reader).basicAck(delivery.getEnvelope().getDeliveryTag(), true);
                }
            }
        }
    }

    @Test
    void operationsThatRabbitMqRejectsAreRejected(AmqpTestContext amqp) throws Exception {
        String queue = stream(amqp);
        String shown = "queue '%s' in vhost '/'".formatted(queue);
        Channel unlimited = amqp.channel();
        unlimited.basicQos(10, true);
        ExpectedClose.verify(
                ExpectedClose.channel(
                        406, "consumer prefetch count is not set for '" + shown + "'"),
                unlimited,
                () -> RecordingConsumer.on(unlimited, queue));
        Channel priority = prefetching(amqp);
        ExpectedClose.verify(
                ExpectedClose.channel(
                        406,
                        "invalid arg 'x-priority' for %s of queue type rabbit_stream_queue"
                                .formatted(shown)),
                priority,
                () -> RecordingConsumer.on(priority, queue, false, Map.of("x-priority", 5)));
        Channel nameless = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(
                        406, "Cannot declare a server-named queue for type rabbit_stream_queue"),
                nameless,
                () ->
                        nameless.queueDeclare(
                                "", true, false, false, Map.of("x-queue-type", "stream")));
        notSupported(amqp, "basic.get", shown, channel -> channel.basicGet(queue, false));
        notSupported(amqp, "queue.purge", shown, channel -> channel.queuePurge(queue));
        notSupported(
                amqp,
                "automatic acknowledgement",
                shown,
                channel -> RecordingConsumer.on(channel, queue, true, Map.of()));
        notSupported(
                amqp,
                "basic.recover",
                shown,
                channel -> {
                    tag(channel, queue);
                    channel.basicRecover();
                });
        assertThat(read(amqp, queue, "first").nextTexts(MESSAGES)).isEqualTo(from(0));
    }

    private interface Call {
        void call(Channel channel) throws Exception;
    }

    private static void notSupported(AmqpTestContext amqp, String what, String queue, Call call)
            throws Exception {
        Channel channel = prefetching(amqp);
        ExpectedClose.verify(
                ExpectedClose.connection(540, what + " not supported by stream queues " + queue),
                channel,
                () -> call.call(channel));
    }

    private static long tag(Channel channel, String queue) throws Exception {
        RecordingConsumer inbox =
                RecordingConsumer.on(channel, queue, false, Map.of("x-stream-offset", "first"));
        return inbox.next().getEnvelope().getDeliveryTag();
    }
}
