package io.mainstay.cli.messaging;

import io.mainstay.cli.CliJson;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

/// API paths and table layout shared by the user and virtual host limit commands.
final class LimitCommandSupport {

    static final String VHOST_LIMITS_PATH = "/messaging/vhost-limits";
    static final String USER_LIMITS_PATH = "/messaging/user-limits";

    private LimitCommandSupport() {}

    /// @param ownerField the JSON field that names the user or virtual host
    static TextTable table(@Nullable Object response, String ownerField, String title) {
        TextTable table = new TextTable(title, "limit", "max");
        for (Object item : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(item, ownerField),
                    CliJson.member(item, "limit"),
                    CliJson.member(item, "most"));
        }
        return table;
    }
}
