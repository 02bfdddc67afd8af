package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.QuantityFormatter;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `mainstay publish`
@Command(
        name = "publish",
        description =
                "Publishes messages and reports how many queues they were routed to. On return they are durable in all of them. Without PAYLOAD or --file, the body is"
                        + " read from standard input.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay publish orders hello",
            "  mainstay publish order.new --exchange events --header n=1 hello",
            "  mainstay publish orders --file order.json --file other.json",
            "  generate | mainstay publish orders --lines          one message per line",
            "  mainstay peek dead -n 100 -o json | mainstay publish orders --messages"
        })
final class PublishCommand extends MessagingAdminCommand {

    @Parameters(
            index = "0",
            paramLabel = "KEY",
            description = "Routing key; for the default exchange, the queue name.")
    private String key = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PAYLOAD",
            description = "Message body, as text.")
    private @Nullable String payload;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description =
                    "Reads a message body from this file; - is standard input. May be repeated.")
    private List<String> files = List.of();

    @Option(names = "--lines", description = "Publishes each input line as a message.")
    private boolean lines;

    @Option(
            names = "--messages",
            description =
                    "Reads messages in the -o json format of 'peek', 'consume' and 'tail'. Keeps their headers and properties, but uses KEY as the routing key.")
    private boolean messages;

    @Option(
            names = "--exchange",
            paramLabel = "NAME",
            description = "The exchange (default: the default exchange).")
    private String exchange = "";

    @Option(
            names = "--header",
            paramLabel = "KEY=VALUE",
            description = "One header; may be repeated.")
    private Map<String, String> headers = new LinkedHashMap<>();

    @Option(
            names = "--content-type",
            paramLabel = "TYPE",
            description = "Content type, such as text/plain.")
    private @Nullable String contentType;

    @Option(
            names = "--priority",
            paramLabel = "N",
            description = "Message priority, 0 to 255 (default: 0).")
    private @Nullable Integer priority;

    @Option(
            names = "--ttl",
            paramLabel = "MS",
            description = "Message TTL in milliseconds (default: no expiry).")
    private @Nullable Integer ttlMs;

    @Option(names = "--transient", description = "Not persistent: may be lost if the node stops.")
    private boolean transientMessage;

    @Override
    protected int run(AdminClient client) {
        validateOptions();
        if (payload != null) {
            return publishOne(client, payload);
        }
        MessageBatchPublisher publisher = new MessageBatchPublisher(client, path("publish/batch"));
        PublishInputReader input = new PublishInputReader(files, lines, messages);
        input.forEach(body -> publisher.add(message(body)));
        return printSummary(publisher.finish());
    }

    private void validateOptions() {
        if (lines && messages) {
            throw new CliException(ExitCode.USAGE, "--lines and --messages are mutually exclusive");
        }
        if (payload != null && (!files.isEmpty() || lines || messages)) {
            throw new CliException(
                    ExitCode.USAGE,
                    "PAYLOAD cannot be combined with --file, --lines or --messages");
        }
    }

    private int publishOne(AdminClient client, String text) {
        Object response = client.post(path("publish"), message(Map.of("payload", text)));
        String queues = String.valueOf(CliJson.member(response, "queues"));
        if (queues.equals("0")) {
            printResult(
                    response, "message unroutable: no binding matches routing key '" + key + "'");
            return ExitCode.NOT_FOUND;
        }
        long delayMs = delayMs();
        printResult(
                response,
                delayMs > 0 && isDelayedExchange(client)
                        ? "scheduled: exchange %s routes it in %s"
                                .formatted(
                                        TextTable.text(exchange), QuantityFormatter.millis(delayMs))
                        : "published to " + QuantityFormatter.plural(response, "queues", "queue"));
        return ExitCode.OK;
    }

    /// Returns the `x-delay` header, which the node also accepts as a string; 0 if it is not an
    /// integer.
    private long delayMs() {
        String delay = String.valueOf(parseValues(headers).get("x-delay"));
        return delay.matches("[0-9]{1,18}") ? Long.parseLong(delay) : 0;
    }

    /// The publish response counts a delayed exchange's internal queue like any other queue.
    private boolean isDelayedExchange(AdminClient client) {
        try {
            return !exchange.isEmpty()
                    && "x-delayed-message"
                            .equals(
                                    CliJson.member(
                                            client.get(path("exchanges", exchange)), "type"));
        } catch (CliException lookupFailed) {
            // The message is stored. A failure would make a script publish it again.
            return false;
        }
    }

    /// @param body the payload, its encoding and any other message fields from the input
    private Map<String, Object> message(Map<String, Object> body) {
        Map<String, Object> message = new LinkedHashMap<>();
        message.put("exchange", exchange);
        message.put("routingKey", key);
        message.putAll(body);
        message.put("persistent", !transientMessage);
        if (priority != null) {
            message.put("priority", priority);
        }
        if (!headers.isEmpty()) {
            Map<Object, Object> all = new LinkedHashMap<>();
            if (body.get("headers") instanceof Map<?, ?> own) {
                all.putAll(own);
            }
            all.putAll(parseValues(headers));
            message.put("headers", all);
        }
        if (contentType != null) {
            message.put("contentType", contentType);
        }
        if (ttlMs != null) {
            message.put("ttlMs", ttlMs);
        }
        return message;
    }

    private int printSummary(MessageBatchPublisher.Totals total) {
        StringBuilder summary = new StringBuilder("published " + formatCount(total.published()));
        append(
                summary,
                total.unrouted(),
                "unroutable: no binding matches routing key '" + key + "'");
        append(summary, total.rejected(), "rejected by a full queue");
        append(summary, total.unknown(), "with unknown outcome: possibly stored");
        printResult(total.toJson(), summary.toString());
        return total.unknown() > 0 || total.rejected() > 0
                ? ExitCode.FAILED
                : total.unrouted() > 0 ? ExitCode.NOT_FOUND : ExitCode.OK;
    }

    private static void append(StringBuilder to, long count, String outcome) {
        if (count > 0) {
            to.append("; ").append(formatCount(count)).append(' ').append(outcome);
        }
    }

    private static String formatCount(long count) {
        return QuantityFormatter.plural(count, "message");
    }
}
