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
import java.util.Map;

/// `mainstay queue move`
@Command(
        name = "move",
        description =
                "Moves messages to another queue in the virtual host, unchanged and in order, for example to replay dead letters. Messages that arrive"
                        + " during the move are not moved. A message is removed only once it is durable in the target. The move stops if the target rejects one.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay queue move orders.dead --to-origin",
            "  mainstay queue move orders.dead orders",
            "  mainstay queue move orders.dead orders --limit 10"
        })
final class MoveMessagesCommand extends MessagingAdminCommand {

    /// Max number of messages that the node moves per request.
    private static final long MAX_BATCH_SIZE = 10_000;

    @Parameters(index = "0", paramLabel = "QUEUE", description = "The source queue.")
    private String queue = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "TARGET",
            description = "The target queue.")
    private String target = "";

    @Option(
            names = "--to-origin",
            description =
                    "Instead of a target: returns each dead letter to the queue that dead-lettered it, with its routing key. Other messages stay.")
    private boolean toOrigin;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Max number of messages (default: all that are ready at the start).")
    private long limit = Long.MAX_VALUE;

    @Override
    protected int run(AdminClient client) {
        if (limit < 1) {
            throw new CliException(ExitCode.USAGE, "--limit is " + limit + ", allowed: 1 or more");
        }
        if (toOrigin != target.isEmpty()) {
            throw new CliException(ExitCode.USAGE, "give either TARGET or --to-origin");
        }
        long remaining = limit;
        long ready = -1;
        long skipped = 0;
        long moved = 0;
        String stopReason = "";
        while (remaining > 0 && stopReason.isEmpty()) {
            Object response = client.post(path("queues", queue, "move"), body(remaining));
            long batchMoved = number(response, "moved");
            // The first response bounds the total, so messages that arrive or return during the
            // move are not moved.
            ready = ready < 0 ? number(response, "ready") : ready;
            skipped = Math.min(number(response, "skipped"), ready - moved - batchMoved);
            remaining = Math.min(limit, ready - skipped) - moved - batchMoved;
            moved += batchMoved;
            stopReason = String.valueOf(CliJson.member(response, "stopped"));
            if (batchMoved == 0) {
                break;
            }
        }
        Map<String, Object> result = new LinkedHashMap<>();
        result.put("moved", moved);
        result.put("skipped", skipped);
        result.put("stopped", stopReason);
        printResult(
                result,
                "moved %s from %s to %s%s%s"
                        .formatted(
                                QuantityFormatter.plural(moved, "message"),
                                TextTable.text(queue),
                                toOrigin ? "their origins" : TextTable.text(target),
                                skipped == 0 ? "" : ", skipped " + skipped,
                                stopReason.isEmpty()
                                        ? ""
                                        : ", then stopped: " + TextTable.text(stopReason)));
        return stopReason.isEmpty() ? ExitCode.OK : ExitCode.CONFLICT;
    }

    private Map<String, Object> body(long remaining) {
        Map<String, Object> body = new LinkedHashMap<>();
        if (toOrigin) {
            body.put("toOrigin", true);
        } else {
            body.put("target", target);
        }
        body.put("limit", Math.min(MAX_BATCH_SIZE, remaining));
        return body;
    }

    private static long number(@Nullable Object response, String name) {
        return CliJson.member(response, name) instanceof Number number ? number.longValue() : 0;
    }
}
