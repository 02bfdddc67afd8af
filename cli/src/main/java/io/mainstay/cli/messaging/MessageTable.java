package io.mainstay.cli.messaging;

import io.mainstay.cli.CliJson;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

/// Formats peeked or consumed messages as a table.
final class MessageTable {

    private MessageTable() {}

    static TextTable of(@Nullable Object response) {
        TextTable table =
                new TextTable("exchange", "routing key", "redelivered", "bytes", "payload");
        for (Object message : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(message, "exchange"),
                    CliJson.member(message, "routingKey"),
                    CliJson.member(message, "redelivered"),
                    CliJson.member(message, "bytes"),
                    CliJson.member(message, "payload"));
        }
        return table;
    }
}
