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

/// Publishes what waits in an [Outbox], in order, until it is confirmed. Whatever fails in between it sends again, with the same number, so a queue of a node has each message once
/// (other brokers have it twice at times). Each instance of a service may have a relay.
///
/// ```java
/// OutboxRelay relay = OutboxRelay.start(dataSource, OutboxRelay.Broker.at(connectionFactory), Duration.ofSeconds(1));
/// ```
/// It needs RabbitMQ's Java client (`com.rabbitmq:amqp-client`) on the class path. All methods are thread-safe.
public final class OutboxRelay implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(OutboxRelay.class.getName());

    /// Messages that are sent before their confirms are waited for. A queue knows the last 4,096 numbers.
    private static final int BATCH_SIZE = 500;

    /// Messages that nobody takes, before others wait for the pause, too.
    private static final int MAX_REJECTED = 10_000;

    private static final long CONFIRM_TIMEOUT_MS = 30_000;
    private static final int CLOSE_TIMEOUT_MS = 3_000;
    private static final int PERSISTENT = 2;

    /// Where messages go.
    @FunctionalInterface
    public interface Broker {

        /// Opens a channel that nobody else uses.
        Channel open() throws IOException, TimeoutException;

        default void close(Channel channel) throws IOException {
            channel.abort();
        }

        /// With a connection of its own.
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

    // Of the relay's thread.

    private @Nullable Channel channel;

    /// By message id, why nobody took it.
    private final Map<String, String> returned = new ConcurrentHashMap<>();

    private String lastProblem = "";

    private OutboxRelay(DataSource database, Broker broker, Duration pollInterval) {
        this.tables = new OutboxTables(database);
        this.broker = broker;
        this.pollInterval = pollInterval;
        this.thread = new Thread(this::run, "mainstay-outbox");
        thread.setDaemon(true);
    }

    /// @param pollInterval between two looks, unless [#wake] tells of a message; also after a
    ///     failure
    public static OutboxRelay start(DataSource database, Broker broker, Duration pollInterval) {
        OutboxRelay relay = new OutboxRelay(database, broker, pollInterval);
        relay.thread.start();
        return relay;
    }

    /// Something was committed: it need not wait for the next look.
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

    /// Once for each change.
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

    /// @return why some messages wait, empty if none does
    private String publishAll()
            throws IOException, TimeoutException, SQLException, InterruptedException {
        String problem = "";
        // They have their next turn after the pause.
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

    /// Returns when all are confirmed or returned.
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

    /// A broker closes the channel for a single message that it refuses, one to an exchange that is not there, for example: it must not hold up the others.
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
                                            .formatted(bounced.getExchange(), bounced.getRoutingKey())));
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

    /// Ends it; what is not sent yet stays in the table. Waits for a message that is under way for some seconds at most.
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
