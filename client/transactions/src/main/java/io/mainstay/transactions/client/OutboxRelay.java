package io.mainstay.transactions.client;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.ShutdownSignalException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import javax.sql.DataSource;

/// Publishes the messages of an [Outbox] in order, and retries each until the broker confirms it. A
/// retry has the same sequence number, so Mainstay's queues deduplicate it; other brokers may
/// deliver it twice. Every instance of a service may run a relay.
///
/// ```java
/// OutboxRelay relay = OutboxRelay.start(dataSource, OutboxRelay.Broker.at(connectionFactory), Duration.ofSeconds(1));
/// ```
/// Requires the RabbitMQ Java client (`com.rabbitmq:amqp-client`) on the class path. All methods
/// are thread-safe.
public final class OutboxRelay implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(OutboxRelay.class.getName());

    /// The number of messages published before waiting for confirms. A queue's deduplication window
    /// is 4,096 sequence numbers.
    private static final int BATCH_SIZE = 500;

    /// Max rejected or unroutable messages to skip in one pass. Beyond it, the remaining messages
    /// also wait for the next poll.
    private static final int MAX_REJECTED = 10_000;

    private static final long CONFIRM_TIMEOUT_MS = 30_000;
    private static final int CLOSE_TIMEOUT_MS = 3_000;
    private static final int PERSISTENT = 2;

    /// Opens channels to the broker.
    @FunctionalInterface
    public interface Broker {

        /// Opens a channel for the relay's exclusive use.
        Channel open() throws IOException, TimeoutException;

        default void close(Channel channel) throws IOException {
            channel.abort();
        }

        /// Returns a broker that opens a dedicated connection.
        static Broker at(ConnectionFactory factory) {
            return new Broker() {
                @Override
                public Channel open() throws IOException, TimeoutException {
                    return factory.newConnection("outbox").createChannel();
                }

                @Override
                public void close(Channel channel) {
                    channel.getConnection().abort(CLOSE_TIMEOUT_MS);
                }
            };
        }
    }

    private final OutboxTables tables;
    private final Broker broker;
    private final Duration pollInterval;
    private final Semaphore wakeups = new Semaphore(0);
    private final Thread thread;
    private volatile boolean closed;

    // Confined to the relay thread.

    private @Nullable Channel channel;

    /// The reason that each message was returned or rejected, by message id.
    private final Map<String, String> returned = new ConcurrentHashMap<>();

    private String lastProblem = "";

    private OutboxRelay(DataSource database, Broker broker, Duration pollInterval) {
        this.tables = new OutboxTables(database);
        this.broker = broker;
        this.pollInterval = pollInterval;
        this.thread = new Thread(this::run, "mainstay-outbox");
        thread.setDaemon(true);
    }

    /// Starts a relay on its own thread.
    ///
    /// @param pollInterval the delay between polls unless [#wake] is called; also the retry delay
    ///     after a failure
    public static OutboxRelay start(DataSource database, Broker broker, Duration pollInterval) {
        OutboxRelay relay = new OutboxRelay(database, broker, pollInterval);
        relay.thread.start();
        return relay;
    }

    /// Makes the relay poll immediately. Call it after a commit that added messages.
    public void wake() {
        wakeups.release();
    }

    private void run() {
        while (!closed) {
            try {
                wakeups.drainPermits();
                try {
                    logStatusChange(publishAll());
                } catch (IOException | TimeoutException | SQLException | RuntimeException failed) {
                    logStatusChange(String.valueOf(failed));
                }
                wakeups.tryAcquire(pollInterval.toMillis(), TimeUnit.MILLISECONDS);
            } catch (InterruptedException interrupted) {
                break;
            }
        }
        disconnect();
    }

    /// Logs only when the problem changes.
    private void logStatusChange(String problem) {
        if (!problem.equals(lastProblem) && !closed) {
            lastProblem = problem;
            if (problem.isEmpty()) {
                LOG.log(System.Logger.Level.INFO, "Outbox publishing has resumed");
            } else {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "Cannot publish outbox messages; they stay in the table and are retried every {0}: {1}",
                        pollInterval,
                        problem);
            }
        }
    }

    /// @return the reason that some messages were not published; empty if all were
    private String publishAll()
            throws IOException, TimeoutException, SQLException, InterruptedException {
        String problem = "";
        // Skipped for the rest of this pass, and retried at the next poll.
        Set<Long> rejected = new HashSet<>();
        List<OutboxTables.Row> rows = tables.nextBatch(BATCH_SIZE, rejected);
        while (!rows.isEmpty() && !closed) {
            returned.clear();
            try {
                send(rows);
            } catch (ShutdownSignalException shutdown) {
                if (shutdown.isHardError()) {
                    throw shutdown;
                }
                sendOneByOne(rows);
            }
            List<OutboxTables.Row> sent = new ArrayList<>();
            List<OutboxTables.Row> undelivered = new ArrayList<>();
            for (OutboxTables.Row row : rows) {
                (returned.containsKey(row.messageId()) ? undelivered : sent).add(row);
            }
            tables.deleteSent(sent);
            tables.resetSequence(undelivered);
            if (!undelivered.isEmpty()) {
                problem = returned.getOrDefault(undelivered.get(0).messageId(), "");
                undelivered.forEach(row -> rejected.add(row.id()));
            }
            if (rejected.size() > MAX_REJECTED) {
                break;
            }
            rows = tables.nextBatch(BATCH_SIZE, rejected);
        }
        return problem;
    }

    /// Returns when all messages are confirmed or returned.
    private void send(List<OutboxTables.Row> rows)
            throws IOException, TimeoutException, InterruptedException {
        try {
            Channel open = channel();
            for (OutboxTables.Row row : rows) {
                publish(open, row);
            }
            open.waitForConfirmsOrDie(CONFIRM_TIMEOUT_MS);
        } catch (IOException | TimeoutException | RuntimeException | InterruptedException e) {
            disconnect();
            throw e;
        }
    }

    /// Isolates a rejected message so that it does not block the others. A broker closes the
    /// channel when it rejects a single message, such as one for a missing exchange.
    private void sendOneByOne(List<OutboxTables.Row> rows)
            throws IOException, TimeoutException, InterruptedException {
        for (OutboxTables.Row row : rows) {
            try {
                send(List.of(row));
            } catch (ShutdownSignalException rejected) {
                if (rejected.isHardError()) {
                    throw rejected;
                }
                returned.put(row.messageId(), String.valueOf(rejected.getMessage()));
            }
        }
    }

    private Channel channel() throws IOException, TimeoutException {
        Channel open = channel;
        if (open == null || !open.isOpen()) {
            disconnect();
            open = broker.open();
            channel = open;
            open.confirmSelect();
            open.addReturnListener(
                    bounced ->
                            returned.put(
                                    bounced.getProperties().getMessageId(),
                                    "unroutable message: no queue is bound to exchange '%s' with routing key '%s'"
                                            .formatted(
                                                    bounced.getExchange(),
                                                    bounced.getRoutingKey())));
        }
        return open;
    }

    private void disconnect() {
        Channel old = channel;
        channel = null;
        if (old != null) {
            try {
                broker.close(old);
            } catch (IOException | RuntimeException e) {
                LOG.log(System.Logger.Level.DEBUG, "The channel was already closed", e);
            }
        }
    }

    private static void publish(Channel channel, OutboxTables.Row row) throws IOException {
        OutboxMessage message = row.message();
        Map<String, Object> headers = new HashMap<>(message.headers());
        headers.put("x-deduplication-publisher", row.publisher());
        headers.put("x-deduplication-sequence", row.sequence());
        BasicProperties.Builder properties =
                new BasicProperties.Builder()
                        .deliveryMode(PERSISTENT)
                        .messageId(row.messageId())
                        .headers(headers);
        if (!message.contentType().isEmpty()) {
            properties.contentType(message.contentType());
        }
        channel.basicPublish(
                message.exchange(), message.routingKey(), true, properties.build(), message.body());
    }

    /// Stops the relay; unsent messages stay in the table. Waits a few seconds at most for messages
    /// in flight.
    @Override
    public void close() {
        closed = true;
        wakeups.release();
        try {
            thread.join(TimeUnit.SECONDS.toMillis(5));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        thread.interrupt();
    }
}
