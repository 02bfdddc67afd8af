package io.mainstay.it.rocketmq.stock;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.cluster.CheckedLoad;

import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Sends plain, keyed, delayed and transactional messages to one topic. One group consumes them
/// concurrently. In another, two orderly consumers both claim every queue, so only the locks keep
/// them apart.
public final class FaultLoad extends StockClients implements CheckedLoad {
    private static final Duration RECOVERY = Duration.ofMinutes(2);
    private static final int KEYS = 4;
    private static final int DELAY_MS = 3_000;

    private final Set<String> expected = ConcurrentHashMap.newKeySet();
    private final Map<String, LocalTransactionState> decisions = new ConcurrentHashMap<>();
    private final Map<String, Integer> successes = new ConcurrentHashMap<>();
    private final Map<Integer, Integer> nextByKey = new ConcurrentHashMap<>();
    private final Set<Integer> busyQueues = ConcurrentHashMap.newKeySet();
    private final Set<String> orderlyBodies = ConcurrentHashMap.newKeySet();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final ExecutorService senders = Executors.newCachedThreadPool();
    private final DefaultMQProducer retrying;
    private final TransactionMQProducer transactional;
    private final DefaultMQProducer once;
    private final List<MessageExt> received;
    private Duration interval;

    private interface Sender {
        void send(int attempt, int succeeded) throws Exception;
    }

    public FaultLoad(String nameServer, String name) throws Exception {
        super(nameServer, name);
        retrying = producerWithTopic();
        retrying.setSendMsgTimeout(3_000);
        transactional = new TransactionMQProducer(name + "-transactions");
        transactional.setTransactionListener(new LocalTransactions());
        transactional.setHeartbeatBrokerInterval(2_000);
        start(transactional).setSendMsgTimeout(3_000);
        once = new DefaultMQProducer(name + "-timers");
        // A resent timer is a second message, like a resent plain one.
        once.setRetryTimesWhenSendFailed(0);
        start(once).setSendMsgTimeout(3_000);
        received = receive(name);
        startOrderlyConsumer();
        startOrderlyConsumer();
    }

    @Override
    public void start(Duration interval) {
        this.interval = interval;
        repeat(
                "plain",
                (attempt, _) -> {
                    retrying.send(message("plain " + attempt));
                    expected.add("plain " + attempt);
                });
        repeat(
                "keyed",
                (_, next) -> {
                    sendByKey(retrying, message("keyed " + next), next % KEYS);
                    expected.add("keyed " + next);
                });
        repeat(
                "timer",
                (_, _) -> {
                    long dueMs = System.currentTimeMillis() + DELAY_MS;
                    Message timer = message("timer " + dueMs);
                    timer.getProperties().put("TIMER_DELIVER_MS", Long.toString(dueMs));
                    once.send(timer);
                    expected.add(body(timer));
                });
        repeat(
                "half",
                (attempt, _) -> {
                    Message half = message("half " + attempt);
                    transactional.sendMessageInTransaction(half, attempt);
                    // Faults rarely hit the moment at which the client itself resends.
                    if (attempt % 5 == 0) {
                        half.getProperties().remove("__transactionId__");
                        transactional.send(half);
                    }
                });
    }

    private void repeat(String kind, Sender sender) {
        successes.put(kind, 0);
        senders.execute(
                () -> {
                    for (int attempt = 0; !senders.isShutdown(); attempt++) {
                        LockSupport.parkNanos(interval.toNanos());
                        try {
                            sender.send(attempt, successes.get(kind));
                            successes.merge(kind, 1, Integer::sum);
                        } catch (Exception unknownOutcome) {
                            // The message may or may not arrive.
                        }
                    }
                });
    }

    /// Commits every other transaction, and leaves a third of the decisions to the check.
    private final class LocalTransactions implements TransactionListener {
        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object attempt) {
            LocalTransactionState decision = decide(message, (int) attempt % 2 == 0);
            if (decision == LocalTransactionState.COMMIT_MESSAGE) {
                expected.add(body(message));
            }
            return (int) attempt % 3 == 0 ? LocalTransactionState.UNKNOW : decision;
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            return decide(message, false);
        }

        private LocalTransactionState decide(Message message, boolean commits) {
            return decisions.computeIfAbsent(
                    body(message),
                    _ ->
                            commits
                                    ? LocalTransactionState.COMMIT_MESSAGE
                                    : LocalTransactionState.ROLLBACK_MESSAGE);
        }
    }

    private static final class EveryQueue extends AllocateMessageQueueAveragely {
        @Override
        public List<MessageQueue> allocate(
                String group, String client, List<MessageQueue> queues, List<String> clients) {
            return queues;
        }
    }

    private void startOrderlyConsumer() throws Exception {
        push(
                consumer -> {
                    consumer.subscribe(name, "*");
                    consumer.setHeartbeatBrokerInterval(2_000);
                    consumer.setAllocateMessageQueueStrategy(new EveryQueue());
                    consumer.registerMessageListener(
                            (MessageListenerOrderly)
                                    (messages, _) -> {
                                        messages.forEach(this::onOrderlyMessage);
                                        return ConsumeOrderlyStatus.SUCCESS;
                                    });
                });
    }

    private void onOrderlyMessage(MessageExt message) {
        if (!busyQueues.add(message.getQueueId())) {
            violations.add("two consumers of queue " + message.getQueueId());
        }
        String[] words = body(message).split(" ", -1);
        if (orderlyBodies.add(body(message)) && words[0].equals("keyed")) {
            int number = Integer.parseInt(words[1]);
            if (number != nextByKey.getOrDefault(number % KEYS, number % KEYS)) {
                violations.add(body(message) + " is out of order");
            }
            nextByKey.put(number % KEYS, number + KEYS);
        }
        if (words[0].equals("timer")
                && Math.min(System.currentTimeMillis(), message.getStoreTimestamp())
                        < Long.parseLong(words[1])) {
            violations.add(body(message) + " is early");
        }
        // Long enough for a second consumer to overlap.
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(3));
        busyQueues.remove(message.getQueueId());
    }

    @Override
    public Map<String, Long> progress() {
        Map<String, Long> counts = new HashMap<>();
        successes.forEach((kind, count) -> counts.put(kind, (long) count));
        counts.put("deliveries", (long) received.size());
        return counts;
    }

    @Override
    public void stop() {
        senders.close();
    }

    @Override
    public void verify() {
        await().atMost(RECOVERY)
                .untilAsserted(
                        () -> {
                            assertThat(missingFrom(Set.copyOf(bodies(received))))
                                    .as("concurrent")
                                    .isEmpty();
                            assertThat(missingFrom(orderlyBodies)).as("orderly").isEmpty();
                        });
        Map<String, Long> ids = new HashMap<>();
        for (MessageExt message : received) {
            String body = body(message);
            if (body.startsWith("half")) {
                assertThat(decisions.get(body))
                        .as(body)
                        .isEqualTo(LocalTransactionState.COMMIT_MESSAGE);
            }
            if (body.startsWith("half") || body.startsWith("timer")) {
                assertThat(ids.computeIfAbsent(body, _ -> message.getCommitLogOffset()))
                        .as(body)
                        .isEqualTo(message.getCommitLogOffset());
            }
        }
        assertThat(violations).isEmpty();
    }

    private List<String> missingFrom(Set<String> bodies) {
        return expected.stream().filter(body -> !bodies.contains(body)).limit(20).toList();
    }

    @Override
    public void close() {
        senders.close();
        super.close();
    }
}
