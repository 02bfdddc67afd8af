package io.mainstay.it.rocketmq.stock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.RequestCallback;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.utils.MessageUtil;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageClientExt;
import org.apache.rocketmq.common.message.MessageExt;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// The features of producers. Each scenario also passes against RocketMQ.
public final class ProducerScenarios extends StockClients {
    public ProducerScenarios(String nameServer, String name) {
        super(nameServer, name);
    }

    public void everyKindOfSendArrives() throws Exception {
        DefaultMQProducer producer = producerWithTopic();
        List<MessageExt> received = receive(name);
        Message full = new Message(name, "paid", "k1 k2", 7, "sync".getBytes(UTF_8), true);
        full.putUserProperty("city", "杭州");
        SendResult sent = producer.send(full);
        CompletableFuture<SendResult> async = new CompletableFuture<>();
        producer.send(
                message("async"),
                new SendCallback() {
                    @Override
                    public void onSuccess(SendResult result) {
                        async.complete(result);
                    }

                    @Override
                    public void onException(Throwable failure) {
                        async.completeExceptionally(failure);
                    }
                });
        producer.sendOneway(message("one-way"));
        SendResult batch = producer.send(List.of(message("b1"), tagged("t", "b2")));

        awaitBodies(received, "sync", "async", "one-way", "b1", "b2");
        assertThat(async.get().getSendStatus()).isEqualTo(SendStatus.SEND_OK);
        MessageClientExt got = (MessageClientExt) awaitMessage(received, "sync");
        assertThat(got.getProperties())
                .containsAllEntriesOf(Map.of("TAGS", "paid", "KEYS", "k1 k2", "city", "杭州"));
        assertThat(got.getFlag()).isEqualTo(7);
        assertThat(got.getMsgId()).isEqualTo(sent.getMsgId());
        assertThat(got.getOffsetMsgId()).isEqualTo(sent.getOffsetMsgId());
        assertThat(got.getQueueOffset()).isEqualTo(sent.getQueueOffset());
        assertThat(got.getBornHostString()).isEqualTo("127.0.0.1");
        MessageClientExt second = (MessageClientExt) awaitMessage(received, "b2");
        assertThat(second.getTags()).isEqualTo("t");
        assertThat(batch.getOffsetMsgId()).endsWith("," + second.getOffsetMsgId());
    }

    public void compressedBodyOfFourMebibytesArrives() throws Exception {
        byte[] body = new byte[4 << 20];
        new Random(1).nextBytes(body);
        Arrays.fill(body, 0, 1 << 20, (byte) 0);
        producerWithTopic().send(new Message(name, body));
        List<MessageExt> received = receive(name);

        await().until(
                        () ->
                                received.stream()
                                        .anyMatch(each -> Arrays.equals(each.getBody(), body)));
    }

    public void delayLevelPostponesDelivery() throws Exception {
        Message delayed = message("level");
        delayed.setDelayTimeLevel(1);
        producerWithTopic().send(delayed);

        MessageExt got = awaitMessage(receive(name), "level");

        assertThat(got.getStoreTimestamp()).isGreaterThanOrEqualTo(got.getBornTimestamp() + 1_000);
    }

    public void onlyCommittedHalfMessagesAreDelivered() throws Exception {
        producerWithTopic();
        List<MessageExt> received = receive(name);
        Set<String> checked = ConcurrentHashMap.newKeySet();
        TransactionMQProducer producer = new TransactionMQProducer(name + "-tx");
        producer.setHeartbeatBrokerInterval(1_000);
        producer.setTransactionListener(
                new TransactionListener() {
                    @Override
                    public LocalTransactionState executeLocalTransaction(
                            Message half, Object argument) {
                        return body(half).endsWith("later")
                                ? LocalTransactionState.UNKNOW
                                : decide(half);
                    }

                    @Override
                    public LocalTransactionState checkLocalTransaction(MessageExt half) {
                        checked.add(body(half));
                        return decide(half);
                    }
                });
        start(producer);
        for (String body : List.of("rollback", "rollback later", "commit", "commit later")) {
            producer.sendMessageInTransaction(message(body), null);
        }

        await().until(() -> checked.containsAll(List.of("rollback later", "commit later")));
        awaitBodies(received, "commit", "commit later");
    }

    private static LocalTransactionState decide(Message half) {
        return body(half).startsWith("commit")
                ? LocalTransactionState.COMMIT_MESSAGE
                : LocalTransactionState.ROLLBACK_MESSAGE;
    }

    public void requestGetsItsReply() throws Exception {
        DefaultMQProducer replier = producerWithTopic();
        List<MessageExt> received = receive(name);
        DefaultMQProducer requester = producer();
        CompletableFuture<Message> reply = new CompletableFuture<>();
        // With any broker, the client 5.3.3 reports a null reply as soon as the request is stored.
        // So its synchronous call fails.
        requester.request(
                message("ping"),
                new RequestCallback() {
                    @Override
                    public void onSuccess(Message message) {
                        Optional.ofNullable(message).ifPresent(reply::complete);
                    }

                    @Override
                    public void onException(Throwable failure) {
                        reply.completeExceptionally(failure);
                    }
                },
                TIMEOUT.toMillis());

        replier.send(
                MessageUtil.createReplyMessage(
                        awaitMessage(received, "ping"), "pong".getBytes(UTF_8)));

        assertThat(body(reply.get(1, TimeUnit.MINUTES))).isEqualTo("pong");
    }
}
