package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `mainstay permission list`
@Command(
        name = "list",
        description = "Lists the permissions of all users. Requires the ADMIN role.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay permission list --user root"})
final class ListPermissionsCommand extends MessagingAdminCommand {

    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/messaging/permissions");
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    static TextTable table(@Nullable Object response) {
        TextTable table = new TextTable("user", "virtual host", "configure", "write", "read");
        for (Object item : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(item, "user"),
                    CliJson.member(item, "vhost"),
                    CliJson.member(item, "configure"),
                    CliJson.member(item, "write"),
                    CliJson.member(item, "read"));
        }
        return table;
    }
}
