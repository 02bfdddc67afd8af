package io.mainstay.it.amqp.differential;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.AlreadyClosedException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;

import io.mainstay.testkit.Conditions;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/// Runs steps and reports their outcomes. It has two connections, one with three channels and one
/// with a single channel.
///
/// A channel or connection that the broker closes is reopened before the next step.
final class ScriptClient implements AutoCloseable {

    static final int CHANNELS = 4;

    private static final int CONNECTIONS = 2;

    /// The wait for an expected outcome. It is long, so that a failure does not depend on timing.
    private static final Duration DEADLINE = Duration.ofSeconds(60);

    private static final long POLL_MS = 3;

    /// With no expected outcome, a broker counts as settled once its state is unchanged for this
    /// long.
    private static final long QUIET_MS = 16;

    private static final Pattern TEXT =
            Pattern.compile("(closed: [0-9]+) .*|(returned [0-9]+) [^:]*");

    /// Queue names that a broker chooses at random.
    private static final Pattern GENERATED = Pattern.compile("amq\\.gen-[-_A-Za-z0-9]+");

    private final BrokerEndpoint broker;
    private final AmqpScript script;
    private final List<ScriptChannel> channels = new ArrayList<>();
    private final ConcurrentLinkedQueue<String> closes = new ConcurrentLinkedQueue<>();
    private final List<Connection> connections = new ArrayList<>();
    private Channel monitor;

    ScriptClient(BrokerEndpoint broker, AmqpScript script) throws IOException, TimeoutException {
        this.broker = broker;
        this.script = script;
        for (int i = 0; i < CHANNELS; i++) {
            channels.add(new ScriptChannel(i, script.modes().get(i)));
        }
        for (int i = 0; i < CONNECTIONS; i++) {
            connections.add(connect(i));
        }
        monitor = connections.getFirst().createChannel();
    }

    ScriptChannel channel(int number) {
        return channels.get(number);
    }

    /// Returns the first channel from `number` on that has unacked deliveries, or else channel
    /// `number`.
    ScriptChannel holder(int number) {
        for (int i = number; i < number + CHANNELS; i++) {
            if (channels.get(i % CHANNELS).hasUnacked()) {
                return channels.get(i % CHANNELS);
            }
        }
        return channels.get(number);
    }

    BrokerEndpoint broker() {
        return broker;
    }

    private static int connectionOf(int channel) {
        return channel == CHANNELS - 1 ? 1 : 0;
    }

    /// Runs a step against the reference broker.
    ///
    /// @param settleMs how long to wait for the step's delayed effects
    StepOutcome runStep(ScriptStep step, long settleMs) throws Exception {
        String result = execute(step);
        Thread.sleep(settleMs);
        List<String> seen = observe();
        for (long restingSince = System.nanoTime();
                System.nanoTime() - restingSince < Duration.ofMillis(QUIET_MS).toNanos(); ) {
            Thread.sleep(POLL_MS);
            List<String> now = observe();
            if (!now.equals(seen)) {
                seen = now;
                restingSince = System.nanoTime();
            }
        }
        return finishStep(result, seen);
    }

    /// Runs a step against a broker that must reach the expected outcome before the deadline.
    StepOutcome runStep(ScriptStep step, StepOutcome expected) throws Exception {
        String result = execute(step);
        long start = System.nanoTime();
        List<String> seen = observe();
        while (result.equals(expected.result())
                && !seen.equals(expected.seen())
                && System.nanoTime() - start < DEADLINE.toNanos()) {
            Thread.sleep(POLL_MS);
            seen = observe();
        }
        return finishStep(result, seen);
    }

    private String execute(ScriptStep step) throws Exception {
        try {
            String result = step.action().run(this).replace(script.prefix(), "");
            return GENERATED.matcher(result).replaceAll("amq.gen-*");
        } catch (IOException | ShutdownSignalException refused) {
            return "refused";
        }
    }

    private StepOutcome finishStep(String result, List<String> seen)
            throws IOException, TimeoutException {
        closes.clear();
        for (int i = 0; i < CONNECTIONS; i++) {
            Connection connection = connections.get(i);
            if (!connection.isOpen()) {
                connections.set(i, connect(i));
                if (i == 0) {
                    monitor = connections.getFirst().createChannel();
                }
            } else {
                for (int channel = 0; channel < CHANNELS; channel++) {
                    if (connectionOf(channel) == i) {
                        channels.get(channel).reset(connection);
                    }
                }
            }
        }
        return new StepOutcome(result, seen);
    }

    private Connection connect(int number) throws IOException, TimeoutException {
        Connection opened = broker.factory().newConnection();
        opened.addShutdownListener(
                cause -> closes.add("connection %s %s".formatted(number, reason(cause))));
        for (int channel = 0; channel < CHANNELS; channel++) {
            if (connectionOf(channel) == number) {
                channels.get(channel).open(opened);
            }
        }
        return opened;
    }

    /// Returns the events of this step, and the current message and consumer counts of each queue.
    private List<String> observe() throws IOException {
        for (int i = 0; i < CONNECTIONS; i++) {
            awaitReason(i);
        }
        // Wait until the broker has processed everything sent on each channel.
        for (ScriptChannel channel : channels) {
            channel.awaitProcessed();
        }
        List<String> counts = new ArrayList<>();
        for (String queue : script.queues()) {
            count(queue, counts);
        }
        List<String> seen = new ArrayList<>(closes);
        for (ScriptChannel channel : channels) {
            seen.addAll(channel.seen());
        }
        if (!closes.isEmpty()) {
            // It is a race whether one channel still receives the messages that a closing channel
            // requeues.
            seen.removeIf(line -> line.contains(" got "));
        }
        seen.add(String.join(", ", counts));
        return seen.stream().map(this::normalize).toList();
    }

    /// A connection reports closed before its listeners receive the reason.
    private void awaitReason(int number) {
        Connection connection = connections.get(number);
        Conditions.await(
                "why connection " + number + " is closed",
                DEADLINE,
                () ->
                        connection.isOpen()
                                || closes.stream()
                                        .anyMatch(line -> line.startsWith("connection " + number)));
    }

    private String normalize(String line) {
        String own = line.replace(script.prefix(), "");
        return script.comparesErrorTexts() ? own : TEXT.matcher(own).replaceFirst("$1$2");
    }

    private void count(String queue, List<String> counts) throws IOException {
        if (!connections.getFirst().isOpen()) {
            return;
        }
        try {
            if (!monitor.isOpen()) {
                monitor = connections.getFirst().createChannel();
            }
            AMQP.Queue.DeclareOk there = monitor.queueDeclarePassive(queue);
            counts.add(
                    switch (script.counted()) {
                        case ALL ->
                                "%s: %d+%d"
                                        .formatted(
                                                queue,
                                                there.getMessageCount(),
                                                there.getConsumerCount());
                        case MESSAGES -> "%s: %d".formatted(queue, there.getMessageCount());
                        case NOTHING -> queue;
                    });
        } catch (IOException | AlreadyClosedException notThere) {
            // The queue does not exist at present.
        }
    }

    static String reason(ShutdownSignalException cause) {
        String said =
                switch (cause.getReason()) {
                    case AMQP.Channel.Close close ->
                            "closed: " + close.getReplyCode() + " " + close.getReplyText();
                    case AMQP.Connection.Close close ->
                            "closed: " + close.getReplyCode() + " " + close.getReplyText();
                    case null, default -> "ended";
                };
        return GENERATED.matcher(said).replaceAll("amq.gen-*");
    }

    /// Deletes everything that the script may have left behind.
    static void clean(BrokerEndpoint broker, AmqpScript script) throws Exception {
        for (String policy : script.policies()) {
            broker.call("DELETE", "policies/%2F/" + policy, "");
        }
        try (Connection cleaner = broker.factory().newConnection()) {
            for (String queue : script.queues()) {
                runIgnoringFailure(cleaner, channel -> channel.queueDelete(queue));
            }
            for (String exchange : script.exchanges()) {
                runIgnoringFailure(cleaner, channel -> channel.exchangeDelete(exchange));
            }
        }
    }

    private interface Cleaning {
        void run(Channel channel) throws IOException;
    }

    /// Uses a separate channel, because some brokers treat deleting a missing object as an error.
    private static void runIgnoringFailure(Connection cleaner, Cleaning cleaning)
            throws IOException {
        Channel channel = cleaner.createChannel();
        try {
            cleaning.run(channel);
        } catch (IOException notThere) {
            // The object is already deleted.
        } finally {
            channel.abort();
        }
    }

    @Override
    public void close() {
        connections.forEach(Connection::abort);
    }

    /// The properties sent for a message that has none.
    static final BasicProperties NO_PROPERTIES = new BasicProperties();

    Channel raw(int number) {
        return channels.get(number).raw();
    }
}
