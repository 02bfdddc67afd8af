package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.util.List;

/// `mainstay locks`
@Command(
        name = "locks",
        description =
                "Lists the holders of locks, semaphores and leader elections, and the number of waiters.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay locks", "  mainstay locks --watch"})
final class ListLocksCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/coordination/locks");
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table = new TextTable("lock", "held by", "token", "permits", "waiting");
        for (Object lock : CliJson.list(response, "items")) {
            List<?> waiting = CliJson.list(CliJson.member(lock, "waiting"), "");
            for (Object one : CliJson.list(CliJson.member(lock, "held"), "")) {
                table.row(
                        CliJson.member(lock, "name"),
                        CliJson.member(one, "data") instanceof String text && !text.isEmpty()
                                ? text
                                : CliJson.member(one, "session"),
                        CliJson.member(one, "token"),
                        CliJson.member(one, "permits"),
                        waiting.size());
            }
        }
        return table;
    }
}
