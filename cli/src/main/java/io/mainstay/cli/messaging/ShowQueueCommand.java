package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `mainstay queue show`
@Command(
        name = "show",
        description =
                "Shows the details of a queue and its consumers, with the offset and lag of stream consumers.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay queue show orders"})
final class ShowQueueCommand extends MessagingAdminCommand {

    @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
    private String queue = "";

    @Override
    protected int run(AdminClient client) {
        Object response = client.get(path("queues", queue));
        Object listed =
                client.get(path("consumers") + "&queue=" + AdminClient.encodeSegment(queue));
        List<?> consumers = CliJson.list(listed, "items");
        Map<Object, Object> all = new LinkedHashMap<>();
        if (response instanceof Map<?, ?> fields) {
            all.putAll(fields);
        }
        all.put("consumerItems", consumers);
        show(all, () -> table(response, consumers));
        printWarnings(listed);
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response, List<?> consumers) {
        TextTable table = new TextTable("field", "value").addFlattened("", response);
        for (Object consumer : consumers) {
            table.row(
                    "consumer " + TextTable.text(CliJson.member(consumer, "tag")),
                    describeConsumer(consumer));
        }
        return table;
    }

    /// Describes a consumer, with its offset and lag if it reads a stream.
    private static String describeConsumer(Object consumer) {
        String line =
                "%s, channel %s, prefetch %s"
                        .formatted(
                                CliJson.member(consumer, "connectionName"),
                                CliJson.member(consumer, "channel"),
                                CliJson.member(consumer, "prefetch"));
        Object offset = CliJson.member(consumer, "nextOffset");
        return offset == null
                ? line
                : line
                        + ", next offset %s, lag %s"
                                .formatted(offset, CliJson.member(consumer, "lag"));
    }
}
