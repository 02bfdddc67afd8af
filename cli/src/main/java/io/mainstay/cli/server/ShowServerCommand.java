package io.mainstay.cli.server;

import io.mainstay.cli.SavedServer;
import io.mainstay.cli.SavedServerStore;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.PrintWriter;

/// `mainstay server show`
@Command(
        name = "show",
        description = "Shows one saved server. Its token is not shown.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay server show prod"})
final class ShowServerCommand extends AbstractSavedServerCommand {

    @Parameters(index = "0", paramLabel = "SERVER", description = "Name of the saved server.")
    private String name = "";

    @Override
    void run(SavedServerStore saved, PrintWriter out) {
        SavedServer server = saved.get(name);
        new TextTable("field", "value")
                .row("server", name)
                .row("address", server.url())
                .row("user", server.user())
                .row("token", server.token() == null ? null : "saved")
                .row("ca", server.ca())
                .row("default", name.equals(saved.defaultName()) ? "yes" : "no")
                .print(out);
    }
}
