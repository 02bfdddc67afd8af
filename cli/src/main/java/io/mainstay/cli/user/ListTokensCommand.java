package io.mainstay.cli.user;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// `mainstay user token list`
@Command(
        name = "list",
        description =
                "Lists the token labels of one user or of all. The tokens themselves cannot be read.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay user token list --user root",
            "  mainstay user token list deploy --user root"
        })
final class ListTokensCommand extends UserAdminCommand {

    @Mixin private ListOptions listing = new ListOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = "USER",
            description = "Owner of the tokens (default: all users).")
    private @Nullable String name;

    @Override
    protected int run(AdminClient client) {
        List<Object> tokens = new ArrayList<>();
        if (name != null) {
            tokens.addAll(tokensOf(client.get(userPath(name))));
        } else {
            CliJson.list(client.get(USERS_PATH), "items")
                    .forEach(user -> tokens.addAll(tokensOf(user)));
        }
        show(Map.of("items", tokens), () -> table(tokens));
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table = new TextTable("user", "label", "role");
        for (Object item : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(item, "user"),
                    CliJson.member(item, "label"),
                    CliJson.member(item, "role"));
        }
        return table;
    }
}
