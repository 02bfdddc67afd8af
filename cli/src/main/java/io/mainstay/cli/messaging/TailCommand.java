package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.PollDelay;
import io.mainstay.cli.TextTable;
import io.mainstay.cli.TimestampFormatter;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/// `mainstay tail`: binds a temporary queue that receives copies, so no other consumer loses a
/// message.
@Command(
        name = "tail",
        description =
                "Prints the messages that an exchange routes, each with the time it was seen, until Ctrl-C. Consumers are not affected: a temporary queue receives copies and keeps the"
                        + " newest 10,000. An unroutable message stays unroutable, and is not shown if it is returned to its sender. The queue is deleted on exit, or expires one minute after the command is killed.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay tail events",
            "  mainstay tail events --key order.# --count 10 -o json",
            "  mainstay tail --queue orders           messages routed to this queue"
        })
final class TailCommand extends MessagingAdminCommand {

    private static final int BATCH_SIZE = 100;
    private static final long POLL_INTERVAL_MS = 200;
    private static final long EXPIRES_MS = 60_000;
    private static final long MAX_LENGTH = 10_000;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "EXCHANGE",
            description = "The exchange to tail.")
    private String exchange = "";

    @Option(
            names = "--queue",
            paramLabel = "QUEUE",
            description =
                    "Tails the bindings of this queue instead of an exchange. Messages published to the queue through the default exchange are"
                            + " not shown.")
    private String mirroredQueue = "";

    @Option(
            names = "--key",
            paramLabel = "KEY",
            description =
                    "Routing key to tail; may be repeated (default: all; for a direct exchange, the keys of its bindings).")
    private List<String> keys = new ArrayList<>();

    @Option(
            names = {"-n", "--count", "--limit"},
            paramLabel = "N",
            description = "Exits after this many messages (default: no limit).")
    private long count = Long.MAX_VALUE;

    private volatile boolean shuttingDown;

    @Override
    protected int run(AdminClient client) {
        if (exchange.isEmpty() == mirroredQueue.isEmpty()) {
            throw new CliException(ExitCode.USAGE, "specify either an exchange or --queue");
        }
        if (!mirroredQueue.isEmpty() && !keys.isEmpty()) {
            throw new CliException(ExitCode.USAGE, "--key cannot be combined with --queue");
        }
        TailBindingPlanner planner = new TailBindingPlanner(client, this::path, this::path);
        List<Map<String, Object>> copied =
                mirroredQueue.isEmpty()
                        ? planner.forExchange(exchange, keys)
                        : planner.forQueue(mirroredQueue);
        byte[] random = new byte[8];
        new SecureRandom().nextBytes(random);
        String name = "mainstay.tail." + HexFormat.of().formatHex(random);
        // On Ctrl-C, this hook deletes the queue while the main thread is still running. The
        // resulting errors are not printed.
        Thread shutdownHook =
                new Thread(
                        () -> {
                            shuttingDown = true;
                            delete(client, name);
                        },
                        "tail-end");
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        try {
            client.put(path("queues", name), queueDeclaration());
            for (Map<String, Object> binding : copied) {
                binding.put("destination", name);
                client.post(path("bindings"), binding);
            }
            follow(client, name);
        } catch (CliException failure) {
            if (shuttingDown) {
                return ExitCode.INTERRUPTED;
            }
            throw failure;
        } finally {
            try {
                Runtime.getRuntime().removeShutdownHook(shutdownHook);
                delete(client, name);
            } catch (IllegalStateException alreadyShuttingDown) {
                // The hook deletes the queue.
            }
        }
        return ExitCode.OK;
    }

    private static Map<String, Object> queueDeclaration() {
        return Map.of(
                "durable",
                false,
                "arguments",
                Map.of("x-expires", EXPIRES_MS, "x-max-length", MAX_LENGTH));
    }

    private void follow(AdminClient client, String name) {
        long remaining = count;
        boolean hasWarned = false;
        while (remaining > 0) {
            String messages =
                    path("queues", name, "messages") + "&count=" + Math.min(BATCH_SIZE, remaining);
            List<?> items = CliJson.list(client.delete(messages), "items");
            if (!hasWarned && items.size() == BATCH_SIZE && wasFull(client, name)) {
                hasWarned = true;
                err().println(
                                "mainstay: tail is 10,000 messages behind, and skips older ones; select fewer with --key");
            }
            for (Object message : items) {
                printResult(message, formatLine(message));
            }
            remaining -= items.size();
            if (remaining > 0 && items.size() < BATCH_SIZE) {
                PollDelay.sleep(POLL_INTERVAL_MS);
            }
        }
    }

    private boolean wasFull(AdminClient client, String name) {
        return CliJson.member(client.get(path("queues", name)), "ready") instanceof Number ready
                && ready.longValue() + BATCH_SIZE >= MAX_LENGTH;
    }

    /// `2026-03-01 14:05:09 events order.new {"order": 7}`
    private static String formatLine(Object message) {
        return TimestampFormatter.format(System.currentTimeMillis())
                + " "
                + TextTable.text(CliJson.member(message, "exchange"))
                + " "
                + TextTable.text(CliJson.member(message, "routingKey"))
                + " "
                + TextTable.text(CliJson.member(message, "payload"));
    }

    /// Best effort: the queue expires if it cannot be deleted now.
    private void delete(AdminClient client, String name) {
        try {
            client.delete(path("queues", name));
        } catch (CliException ignored) {
            // The node is unreachable, or the queue is already deleted.
        }
    }
}
