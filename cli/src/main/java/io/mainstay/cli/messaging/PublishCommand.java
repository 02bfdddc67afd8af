package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.CliJson;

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
                "Publishes messages and says to how many queues they went. They are durable in all of them then. Without PAYLOAD and --file the body is what"
                        + " comes in by standard input.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay publish orders hello",
            "  mainstay publish order.new --exchange events --header n=1 hello",
            "  mainstay publish orders --file order.json --file other.json",
            "  generate | mainstay publish orders --lines          a message for each line",
            "  mainstay peek dead -n 100 -o json | mainstay publish orders --messages"
        })
final class PublishCommand extends MessagingAdminCommand {

    @Parameters(
            index = "0",
            paramLabel = "KEY",
            description = "Routing key; at the default exchange the name of a queue.")
    private String key = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PAYLOAD",
            description = "The body, as text.")
    private @Nullable String payload;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "A file that is a body; - is standard input. May be repeated.")
    private List<String> files = List.of();

    @Option(names = "--lines", description = "Each line of the input is a message.")
    private boolean lines;

    @Option(
            names = "--messages",
            description =
                    "The input has messages as 'peek', 'consume' and 'tail' print them with -o json. Headers and properties come from there, the key from here.")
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

    @Option(names = "--content-type", paramLabel = "TYPE", description = "As text/plain.")
    private @Nullable String contentType;

    @Option(names = "--priority", paramLabel = "N", description = "0 to 255 (default: 0).")
    private @Nullable Integer priority;

    @Option(
            names = "--ttl",
            paramLabel = "MS",
            description = "Goes after so many milliseconds (default: never).")
    private @Nullable Integer ttlMs;

    @Option(names = "--transient", description = "It may be lost with the node.")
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
            throw new CliException(ExitCode.USAGE, "--lines or --messages, one of them");
        }
        if (payload != null && (!files.isEmpty() || lines || messages)) {
            throw new CliException(
                    ExitCode.USAGE,
                    "PAYLOAD is the whole body: it goes without --file and --lines");
        }
    }

    private int publishOne(AdminClient client, String text) {
        Object response = client.post(path("publish"), message(Map.of("payload", text)));
        String queues = String.valueOf(CliJson.member(response, "queues"));
        if (queues.equals("0")) {
            printResult(response, "no queue took it: nothing leads there with the key '" + key + "'");
            return ExitCode.NOT_FOUND;
        }
        printResult(response, "published to " + queues + (queues.equals("1") ? " queue" : " queues"));
        return ExitCode.OK;
    }

    /// @param body payload, encoding and what else the input says of the message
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
                "went to no queue: nothing leads there with the key '" + key + "'");
        append(summary, total.rejected(), "refused by a full queue");
        append(summary, total.unknown(), "may be kept or not: the node could not say");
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
        return count + (count == 1 ? " message" : " messages");
    }
}
