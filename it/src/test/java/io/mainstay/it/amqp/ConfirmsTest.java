package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConfirmListener;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;

/// Tests publisher confirms and the return of unroutable messages.
@AmqpTest
class ConfirmsTest {
    private static final BasicProperties PERSISTENT = MessageProperties.MINIMAL_PERSISTENT_BASIC;

    /// Records the confirms that a publisher receives, in order.
    private static final class ConfirmRecorder implements ConfirmListener {
        final List<String> events = new CopyOnWriteArrayList<>();
        final ConcurrentSkipListSet<Long> acked = new ConcurrentSkipListSet<>();
        private long floor;

        static ConfirmRecorder on(Channel channel) throws Exception {
            ConfirmRecorder recorder = new ConfirmRecorder();
            channel.addConfirmListener(recorder);
            channel.addReturnListener(
                    message ->
                            recorder.events.add(
                                    "return "
                                            + message.getReplyCode()
                                            + " "
                                            + message.getReplyText()
                                            + " "
                                            + AmqpTestContext.text(message.getBody())));
            channel.confirmSelect();
            return recorder;
        }

        @Override
        public void handleAck(long tag, boolean multiple) {
            if (!multiple) {
                acked.add(tag);
            }
            for (long i = floor + 1; multiple && i <= tag; i++) {
                acked.add(i);
            }
            floor = multiple ? Math.max(floor, tag) : floor;
            events.add("ack");
        }

        @Override
        public void handleNack(long tag, boolean multiple) {
            events.add("nack " + tag);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "quorum"})
    void everyMessageIsConfirmedOnceItIsInItsQueue(String type, AmqpTestContext amqp)
            throws Exception {
        int messages = 1_000;
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel, Map.of("x-queue-type", type));
        ConfirmRecorder recorder = ConfirmRecorder.on(channel);
        for (int i = 0; i < messages; i++) {
            assertThat(channel.getNextPublishSeqNo()).isEqualTo(i + 1);
            AmqpTestContext.publish(channel, "", queue, PERSISTENT, "m" + i);
        }
        assertThat(channel.waitForConfirms(AmqpTestContext.TIMEOUT.toMillis())).isTrue();
        Conditions.await(
                "all confirms", AmqpTestContext.TIMEOUT, () -> recorder.acked.size() == messages);
        assertThat(recorder.acked.first()).isEqualTo(1);
        assertThat(recorder.acked.last()).isEqualTo(messages);
        assertThat(AmqpTestContext.readyCount(channel, queue)).isEqualTo(messages);
    }

    @Test
    void aMandatoryMessageWithoutAQueueIsReturnedAndThenConfirmed(AmqpTestContext amqp)
            throws Exception {
        Channel channel = amqp.channel();
        ConfirmRecorder recorder = ConfirmRecorder.on(channel);
        channel.basicPublish("", "it-no-such-queue", true, PERSISTENT, AmqpTestContext.bytes("m"));
        Conditions.await(
                "the confirm", AmqpTestContext.TIMEOUT, () -> recorder.events.contains("ack"));
        assertThat(recorder.events).containsExactly("return 312 NO_ROUTE m", "ack");
    }

    @Test
    void aMessageWithoutAQueueIsConfirmed(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        ConfirmRecorder recorder = ConfirmRecorder.on(channel);
        AmqpTestContext.publish(channel, "", "it-no-such-queue", PERSISTENT, "m");
        Conditions.await("the confirm", AmqpTestContext.TIMEOUT, () -> !recorder.events.isEmpty());
        assertThat(recorder.events).containsExactly("ack");
    }

    @Test
    void returnsAmongOtherMessagesComeBeforeTheirOwnConfirm(AmqpTestContext amqp) throws Exception {
        int messages = 200;
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        TreeSet<Long> early = new TreeSet<>();
        ConfirmRecorder recorder = ConfirmRecorder.on(channel);
        channel.addReturnListener(
                message -> {
                    long number = Long.parseLong(AmqpTestContext.text(message.getBody()));
                    if (recorder.acked.contains(number)) {
                        early.add(number);
                    }
                });
        for (int i = 1; i <= messages; i++) {
            String key = i % 2 == 0 ? queue : "it-no-such-queue";
            channel.basicPublish(
                    "", key, true, PERSISTENT, AmqpTestContext.bytes(Integer.toString(i)));
        }
        Conditions.await(
                "all confirms", AmqpTestContext.TIMEOUT, () -> recorder.acked.size() == messages);
        assertThat(recorder.events.stream().filter(e -> e.startsWith("return")))
                .hasSize(messages / 2);
        assertThat(early).as("confirmed before they were returned").isEmpty();
    }

    @Test
    void aMandatoryMessageIsReturnedWithoutConfirmsToo(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        List<String> returned = new CopyOnWriteArrayList<>();
        channel.addReturnListener(
                message ->
                        returned.add(
                                message.getRoutingKey()
                                        + " "
                                        + AmqpTestContext.text(message.getBody())));
        channel.basicPublish(
                "amq.direct", "it-no-key", true, PERSISTENT, AmqpTestContext.bytes("m"));
        Conditions.await("the return", AmqpTestContext.TIMEOUT, () -> !returned.isEmpty());
        assertThat(returned).containsExactly("it-no-key m");
    }

    @Test
    void aMessageIsConfirmedAlthoughItsQueueIsPurgedOrDeleted(AmqpTestContext amqp)
            throws Exception {
        Channel channel = amqp.channel();
        Channel other = amqp.channel();
        String queue = amqp.queue(channel);
        channel.confirmSelect();
        for (int i = 0; i < 100; i++) {
            AmqpTestContext.publish(channel, "", queue, PERSISTENT, "m" + i);
        }
        other.queuePurge(queue);
        other.queueDelete(queue);
        assertThat(channel.waitForConfirms(AmqpTestContext.TIMEOUT.toMillis())).isTrue();
    }

    @Test
    void confirmsAndTransactionsAreMutuallyExclusive(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        channel.confirmSelect();
        ExpectedClose.verify(
                ExpectedClose.channel(406, "cannot switch from confirm to tx mode"),
                channel,
                channel::txSelect);
        Channel other = amqp.channel();
        other.txSelect();
        ExpectedClose.verify(
                ExpectedClose.channel(406, "cannot switch from tx to confirm mode"),
                other,
                other::confirmSelect);
    }
}
