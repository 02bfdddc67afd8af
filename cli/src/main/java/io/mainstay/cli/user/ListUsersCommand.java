package io.mainstay.cli.user;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/// `mainstay user list`
@Command(
        name = "list",
        description = "Lists the users with their roles, namespaces and token labels.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay user list --user root", "  mainstay user list --user root -o json"})
final class ListUsersCommand extends UserAdminCommand {

    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get(USERS_PATH);
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table =
                new TextTable("user", "role", "namespaces", "tokens", "created", "changed");
        for (Object user : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(user, "name"),
                    CliJson.member(user, "role"),
                    namespaces(user),
                    CliJson.member(user, "tokens"),
                    timestamp(CliJson.member(user, "createdMs")),
                    timestamp(CliJson.member(user, "changedMs")));
        }
        return table;
    }

    private static @Nullable Object namespaces(@Nullable Object user) {
        return CliJson.list(user, "namespaces").isEmpty()
                ? "all"
                : CliJson.member(user, "namespaces");
    }

    private static @Nullable Object timestamp(@Nullable Object unixMs) {
        return unixMs instanceof Number ms
                ? Instant.ofEpochMilli(ms.longValue()).truncatedTo(ChronoUnit.SECONDS)
                : unixMs;
    }
}
