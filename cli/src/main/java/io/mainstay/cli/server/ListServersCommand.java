package io.mainstay.cli.server;

import io.mainstay.cli.SavedServerStore;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;

import java.io.PrintWriter;

/// `mainstay server list`
@Command(
        name = "list",
        description = "Lists the saved servers. Tokens are not shown.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay server list"})
final class ListServersCommand extends AbstractSavedServerCommand {

    @Override
    void run(SavedServerStore saved, PrintWriter out) {
        TextTable table = new TextTable("server", "address", "auth", "default");
        saved.all()
                .forEach(
                        (name, server) ->
                                table.row(
                                        name,
                                        server.url(),
                                        server.token() != null
                                                ? "token"
                                                : server.user() != null
                                                        ? "user " + server.user()
                                                        : null,
                                        name.equals(saved.defaultName()) ? "yes" : null));
        table.print(out);
    }
}
