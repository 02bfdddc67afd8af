package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.Queue;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.Map;

/// Tests the lifecycle of queues: names, ownership, counts and deletion.
@AmqpTest
class QueuesTest {

    private static boolean exists(AmqpTestContext amqp, String queue) throws Exception {
        Channel channel = amqp.channel();
        try {
            channel.queueDeclarePassive(queue);
            return true;
        } catch (IOException gone) {
            return false;
        } finally {
            channel.getConnection().abort();
        }
    }

    @Test
    void theServerNamesAQueueThatHasNone(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String one = channel.queueDeclare().getQueue();
        String other = channel.queueDeclare().getQueue();
        assertThat(one).startsWith("amq.gen-").isNotEqualTo(other);
        // An empty name means the last queue that this channel declared.
        channel.queueBind("", "amq.direct", "it-" + other);
        channel.basicPublish("amq.direct", "it-" + other, null, AmqpTestContext.bytes("m"));
        assertThat(AmqpTestContext.takeText(channel, other)).isEqualTo("m");
        assertThat(AmqpTestContext.readyCount(channel, one)).isZero();
    }

    @Test
    void anExclusiveQueueBelongsToItsConnection(AmqpTestContext amqp) throws Exception {
        Connection owner = amqp.connect();
        String queue = amqp.queueName();
        owner.createChannel().queueDeclare(queue, false, true, false, null);
        // All channels of the connection may use it.
        assertThat(AmqpTestContext.readyCount(owner.createChannel(), queue)).isZero();
        Channel otherChannel = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(
                        405,
                        "cannot obtain exclusive access to locked queue '"
                                + queue
                                + "' in vhost '/'"),
                otherChannel,
                () -> otherChannel.queueDeclarePassive(queue));
        Channel another = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(405, "RESOURCE_LOCKED"),
                another,
                () -> RecordingConsumer.on(another, queue));
        owner.close();
        Conditions.await("the queue to go", AmqpTestContext.TIMEOUT, () -> !exists(amqp, queue));
    }

    @Test
    void exclusiveQueueIsDeletedWhenItsConnectionBreaks(AmqpTestContext amqp) throws Exception {
        Connection owner = amqp.connect();
        String queue = owner.createChannel().queueDeclare().getQueue();
        owner.abort();
        Conditions.await("the queue to go", AmqpTestContext.TIMEOUT, () -> !exists(amqp, queue));
    }

    @Test
    void autoDeleteQueueIsDeletedWithItsLastConsumer(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queueName();
        channel.queueDeclare(queue, false, false, true, null);
        // The queue is not deleted before it has had a consumer.
        assertThat(exists(amqp, queue)).isTrue();
        RecordingConsumer one = RecordingConsumer.on(channel, queue);
        Channel second = amqp.channel();
        RecordingConsumer.on(second, queue);
        channel.basicCancel(one.getConsumerTag());
        assertThat(exists(amqp, queue)).isTrue();
        second.close();
        Conditions.await("the queue to go", AmqpTestContext.TIMEOUT, () -> !exists(amqp, queue));
    }

    @Test
    void channelCloseCompletesAfterItsAutoDeleteQueueIsDeleted(AmqpTestContext amqp)
            throws Exception {
        Channel closing = amqp.channel();
        String queue = amqp.queueName();
        closing.queueDeclare(queue, false, false, true, null);
        RecordingConsumer.on(closing, queue);
        closing.close();
        assertThat(exists(amqp, queue)).isFalse();
        Channel failing = amqp.channel();
        failing.queueDeclare(queue, false, false, true, null);
        RecordingConsumer.on(failing, queue);
        ExpectedClose.verify(
                ExpectedClose.channel(404, "no queue"),
                failing,
                () -> failing.basicGet("none", true));
        assertThat(exists(amqp, queue)).isFalse();
    }

    @Test
    void connectionIsClosedForAnErrorAfterItsQueuesAreDeleted(AmqpTestContext amqp)
            throws Exception {
        Channel channel = amqp.channel();
        String exclusive = amqp.queueName();
        channel.queueDeclare(exclusive, false, true, false, null);
        String autoDelete = amqp.queueName();
        channel.queueDeclare(autoDelete, true, false, true, null);
        RecordingConsumer.on(channel, autoDelete);
        ExpectedClose.verify(
                ExpectedClose.connection(540, "requeue=false"),
                channel,
                () -> channel.basicRecover(false));
        assertThat(exists(amqp, exclusive)).isFalse();
        assertThat(exists(amqp, autoDelete)).isFalse();
    }

    @Test
    void anExclusiveConsumerIsAlone(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        channel.basicConsume(queue, true, "", false, true, null, noOpConsumer(channel));
        Channel other = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(403, "queue '" + queue + "' in vhost '/' in exclusive use"),
                other,
                () -> RecordingConsumer.on(other, queue));
        channel.close();
        Channel next = amqp.channel();
        RecordingConsumer.on(next, queue);
        Channel late = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(403, "in exclusive use"),
                late,
                () -> late.basicConsume(queue, true, "", false, true, null, noOpConsumer(late)));
    }

    private static com.rabbitmq.client.Consumer noOpConsumer(Channel channel) {
        return new com.rabbitmq.client.DefaultConsumer(channel);
    }

    @Test
    void aMissingQueueClosesTheChannelAndNotTheConnection(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queueName();
        ExpectedClose.verify(
                ExpectedClose.channel(404, "no queue '" + queue + "' in vhost '/'"),
                channel,
                () -> channel.queueDeclarePassive(queue));
        assertThat(channel.getConnection().createChannel().queueDeclare().getQueue()).isNotEmpty();
        Channel getter = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(404, "no queue"), getter, () -> getter.basicGet(queue, true));
        Channel consumer = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(404, "no queue"),
                consumer,
                () -> RecordingConsumer.on(consumer, queue));
        Channel binder = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(404, "no queue"),
                binder,
                () -> binder.queueBind(queue, "amq.direct", "k"));
    }

    @Test
    void equivalentRedeclareReturnsTheCounts(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel, Map.of("x-message-ttl", 3_600_000));
        AmqpTestContext.send(channel, queue, "a", "b");
        AmqpTestContext.awaitReady(channel, queue, 2);
        channel.basicQos(1);
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        inbox.next();
        // Integer arguments are equivalent whatever their width.
        Queue.DeclareOk again =
                channel.queueDeclare(
                        queue, true, false, false, Map.of("x-message-ttl", 3_600_000L));
        assertThat(again.getMessageCount()).isEqualTo(1);
        assertThat(again.getConsumerCount()).isEqualTo(1);
    }

    @Test
    void inequivalentRedeclareIsRejected(AmqpTestContext amqp) throws Exception {
        String queue = amqp.queue(amqp.channel(), Map.of("x-max-length", 5));
        Channel durable = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(
                        406,
                        "inequivalent arg 'durable' for queue '"
                                + queue
                                + "' in vhost '/': received 'false' but current is 'true'"),
                durable,
                () -> durable.queueDeclare(queue, false, false, false, Map.of("x-max-length", 5)));
        Channel length = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(406, "inequivalent arg 'x-max-length'"),
                length,
                () -> length.queueDeclare(queue, true, false, false, Map.of("x-max-length", 6)));
        Channel none = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(406, "received none but current is the value '5'"),
                none,
                () -> none.queueDeclare(queue, true, false, false, Map.of()));
    }

    @Test
    void invalidArgumentsAreRejected(AmqpTestContext amqp) throws Exception {
        Map<String, Object> wrong =
                Map.of(
                        "x-message-ttl",
                        "soon",
                        "x-expires",
                        0,
                        "x-max-length",
                        -1,
                        "x-max-priority",
                        256,
                        "x-queue-type",
                        "strange",
                        "x-overflow",
                        "explode");
        for (Map.Entry<String, Object> argument : wrong.entrySet()) {
            Channel channel = amqp.channel();
            ExpectedClose.verify(
                    ExpectedClose.channel(406, "invalid arg '" + argument.getKey() + "'"),
                    channel,
                    () ->
                            channel.queueDeclare(
                                    amqp.queueName(),
                                    true,
                                    false,
                                    false,
                                    Map.of(argument.getKey(), argument.getValue())));
        }
    }

    @Test
    void unknownArgumentIsKept(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel, Map.of("x-something-else", "yes"));
        channel.queueDeclare(queue, true, false, false, Map.of("x-something-else", "yes"));
        AmqpTestContext.send(channel, queue, "a");
        assertThat(AmqpTestContext.takeText(channel, queue)).isEqualTo("a");
    }

    @Test
    void purgeAndDeleteReturnTheReadyCount(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a", "b", "c");
        AmqpTestContext.awaitReady(channel, queue, 3);
        long tag = channel.basicGet(queue, false).getEnvelope().getDeliveryTag();
        assertThat(channel.queuePurge(queue).getMessageCount()).isEqualTo(2);
        assertThat(channel.queuePurge(queue).getMessageCount()).isZero();
        // The unacked message was not purged.
        channel.basicNack(tag, false, true);
        AmqpTestContext.awaitReady(channel, queue, 1);
        AmqpTestContext.send(channel, queue, "d");
        AmqpTestContext.awaitReady(channel, queue, 2);
        assertThat(channel.queueDelete(queue).getMessageCount()).isEqualTo(2);
        assertThat(channel.queueDelete(queue).getMessageCount()).isZero();
    }

    @Test
    void deleteHonorsIfEmptyAndIfUnused(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a");
        AmqpTestContext.awaitReady(channel, queue, 1);
        ExpectedClose.verify(
                ExpectedClose.channel(406, "queue '" + queue + "' in vhost '/' not empty"),
                channel,
                () -> channel.queueDelete(queue, false, true));
        Channel consumer = amqp.channel();
        RecordingConsumer.on(consumer, queue, true, Map.of()).next();
        Channel other = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(406, "queue '" + queue + "' in vhost '/' in use"),
                other,
                () -> other.queueDelete(queue, true, false));
        consumer.close();
        Channel last = amqp.channel();
        last.queueDelete(queue, true, true);
        assertThat(exists(amqp, queue)).isFalse();
    }

    @Test
    void aQueueThatIsDeclaredAgainIsEmpty(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        for (int round = 0; round < 20; round++) {
            AmqpTestContext.send(channel, queue, "a");
            channel.queueDelete(queue);
            Queue.DeclareOk fresh = channel.queueDeclare(queue, true, false, false, null);
            assertThat(fresh.getMessageCount()).as("round %d", round).isZero();
        }
    }

    @Test
    void anUnboundQueueGetsNothing(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String exchange = amqp.exchange(channel, "direct");
        String queue = amqp.boundQueue(channel, exchange, "k");
        channel.queueBind(queue, exchange, "k", Map.of("other", "binding"));
        channel.queueUnbind(queue, exchange, "k");
        channel.basicPublish(exchange, "k", null, AmqpTestContext.bytes("by the other binding"));
        assertThat(AmqpTestContext.takeText(channel, queue)).isEqualTo("by the other binding");
        channel.queueUnbind(queue, exchange, "k", Map.of("other", "binding"));
        // Removing a missing binding is not an error.
        channel.queueUnbind(queue, exchange, "k");
        channel.basicPublish(exchange, "k", null, AmqpTestContext.bytes("m"));
        assertThat(AmqpTestContext.drain(channel, queue)).isEmpty();
    }
}
