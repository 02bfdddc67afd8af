package io.mainstay.cli.rocketmq;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.TextTable;
import io.mainstay.cli.TimestampFormatter;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// Base class of the `rocketmq` commands: paths, paging and tables.
abstract class RocketMqCommand extends AdminCommand {

    private static final int PAGE_SIZE = 100;

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    static String groupPath(String group) {
        return "/rocketmq/groups/" + AdminClient.encodeSegment(group);
    }

    static String topicPath(String topic) {
        return "/rocketmq/topics/" + AdminClient.encodeSegment(topic);
    }

    static long number(@Nullable Object response, String field) {
        return CliJson.member(response, field) instanceof Number value ? value.longValue() : 0;
    }

    /// @param fields the paths of the columns; one that ends with `Ms` is a Unix time
    static TextTable table(List<?> items, String... fields) {
        TextTable table =
                new TextTable(Stream.of(fields).map(RocketMqCommand::title).toArray(String[]::new));
        for (Object item : items) {
            table.row(Stream.of(fields).map(field -> cell(item, field)).toArray());
        }
        return table;
    }

    private static String title(String field) {
        return field.replaceAll(".*\\.|Ms$", "")
                .replaceAll("(?<=[a-z])(?=[A-Z])|_", "-")
                .toLowerCase(Locale.ROOT);
    }

    private static @Nullable Object cell(@Nullable Object item, String field) {
        Object value = CliJson.at(item, field);
        return field.endsWith("Ms") && value instanceof Number time
                ? TimestampFormatter.format(time.longValue())
                : value;
    }

    static TextTable messageTable(List<?> messages, String... moreFields) {
        return table(
                messages,
                Stream.concat(
                                Stream.of("id", "messageId", "storedMs", "properties.KEYS"),
                                Stream.of(moreFields))
                        .toArray(String[]::new));
    }

    /// Prints a further table of a response that [#show] has printed.
    void printSection(TextTable table) {
        if (!isJsonOutput() && !isQuiet()) {
            out().println();
            table.print(out());
        }
    }

    /// @param path ends with `?` or `&`
    void showMessages(AdminClient client, String path, int limit, String... moreFields) {
        List<Object> messages = new ArrayList<>();
        Object cursor = "";
        do {
            Object page =
                    client.get(
                            path
                                    + "limit="
                                    + Math.min(PAGE_SIZE, limit - messages.size())
                                    + "&cursor="
                                    + cursor);
            messages.addAll(CliJson.list(page, "items"));
            cursor = CliJson.member(page, "next");
        } while (cursor != null && messages.size() < limit);
        show(Map.of("items", messages), () -> messageTable(messages, moreFields));
        if (cursor != null) {
            err().println("more messages follow; raise --limit to list them");
        }
    }
}
