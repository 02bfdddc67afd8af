package io.mainstay.head.stomp;

import io.mainstay.common.selector.Selector;
import io.mainstay.messaging.api.ConsumerOptions;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.ConsumerArguments;
import io.mainstay.messaging.jms.JmsClient;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldValue;

import java.util.List;
import java.util.Set;

/// The headers of a SUBSCRIBE that configure its consumer.
///
/// @param selector empty for all messages
/// @param arguments the consumer's priority and stream offset, as in AMQP 0-9-1
record SubscribeOptions(
        AckMode ack,
        int prefetch,
        String selector,
        boolean noLocal,
        boolean singleActive,
        boolean browsing,
        FieldTable arguments) {
    enum AckMode {
        AUTO,
        CUMULATIVE,
        INDIVIDUAL
    }

    static final SubscribeOptions DEFAULT =
            new SubscribeOptions(AckMode.AUTO, 0, "", false, false, false, FieldTable.EMPTY);
    static final String DURABLE_NAME = "activemq.subscriptionName";

    private static final String STREAM_OFFSET = "x-stream-offset";
    private static final int MAX_PREFETCH = 65_535;
    private static final int ACTIVEMQ_PREFETCH = 1000;
    private static final Set<String> ACTIVEMQ_HEADERS =
            Set.of(
                    DURABLE_NAME,
                    "activemq.prefetchSize",
                    "activemq.priority",
                    "activemq.noLocal",
                    "activemq.exclusive",
                    "activemq.dispatchAsync");
    private static final Set<String> UNSUPPORTED =
            Set.of(
                    "transformation",
                    "x-stream-filter",
                    "x-stream-match-unfiltered",
                    "durable-subscription-name",
                    "durable-subscriber-name");
    private static final ConsumerArguments<ClientException> ARGUMENTS =
            new ConsumerArguments<>(ClientException::new);

    static SubscribeOptions of(StompFrame frame, boolean isActiveMq) throws ClientException {
        for (String name : frame.headers().keySet()) {
            if ((UNSUPPORTED.contains(name)
                            || (name.startsWith("activemq.") && !ACTIVEMQ_HEADERS.contains(name)))
                    && !"false".equals(frame.header(name))) {
                throw StompErrors.unsupported("header '%s'".formatted(name));
            }
        }
        AckMode ack =
                switch (frame.headers().getOrDefault("ack", "auto")) {
                    case "auto" -> AckMode.AUTO;
                    case "client" -> AckMode.CUMULATIVE;
                    case "client-individual" -> AckMode.INDIVIDUAL;
                    default ->
                            throw frame.invalidHeader("ack", "auto, client or client-individual");
                };
        long prefetch =
                frame.number(
                        "prefetch-count",
                        0,
                        MAX_PREFETCH,
                        frame.number(
                                "activemq.prefetchSize",
                                1,
                                MAX_PREFETCH,
                                isActiveMq ? ACTIVEMQ_PREFETCH : 0));
        return new SubscribeOptions(
                ack,
                (int) prefetch,
                selector(frame),
                frame.flag("activemq.noLocal", frame.flag("no-local", false)),
                frame.flag("activemq.exclusive", false),
                frame.flag("browser", false),
                arguments(frame));
    }

    /// STOMP's headers are strings, so the selector must convert them to compare them with numbers.
    private static String selector(StompFrame frame) throws ClientException {
        String text = frame.headers().getOrDefault("selector", "");
        if (text.isBlank()) {
            return "";
        }
        String selector =
                text.startsWith(Selector.CONVERT_STRINGS) ? text : Selector.CONVERT_STRINGS + text;
        JmsClient.checkSelector(selector);
        return selector;
    }

    private static FieldTable arguments(StompFrame frame) throws ClientException {
        FieldTable arguments = FieldTable.EMPTY;
        for (String name : List.of("activemq.priority", "x-priority")) {
            if (frame.has(name)) {
                arguments =
                        arguments.with(
                                "x-priority",
                                frame.number(name, Integer.MIN_VALUE, Integer.MAX_VALUE, 0));
            }
        }
        String offset = frame.id(STREAM_OFFSET);
        if (offset == null) {
            return arguments;
        }
        if (!offset.matches("(offset|timestamp)=\\d{1,18}")) {
            return arguments.with(STREAM_OFFSET, offset);
        }
        long number = Long.parseLong(offset.substring(offset.indexOf('=') + 1));
        return arguments.with(
                STREAM_OFFSET,
                offset.startsWith("offset") ? number : new FieldValue.Timestamp(number));
    }

    boolean isAutoAck() {
        return ack == AckMode.AUTO || browsing;
    }

    boolean filters() {
        return noLocal || !selector.isEmpty();
    }

    /// @param isBound whether the queue belongs to the subscription, whose binding applies the selector
    /// @param credited whether the caller enforces the prefetch limit with credit
    ConsumerSpec toSpec(
            String tag,
            QueueView queue,
            boolean isBound,
            boolean exclusive,
            boolean credited,
            long nowMs)
            throws ClientException {
        boolean autoAck = isAutoAck();
        ARGUMENTS.checkStream(queue, autoAck, prefetch, arguments);
        return new ConsumerSpec(
                tag,
                autoAck,
                exclusive,
                autoAck || credited ? 0 : prefetch,
                ARGUMENTS.priority(queue, arguments),
                null,
                ARGUMENTS.offset(queue, arguments, nowMs),
                new ConsumerOptions(
                        browsing || credited,
                        isBound ? "" : selector,
                        !isBound && !queue.isExclusive(),
                        browsing,
                        singleActive));
    }
}
