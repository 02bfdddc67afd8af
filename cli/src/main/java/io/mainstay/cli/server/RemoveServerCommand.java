package io.mainstay.cli.server;

import io.mainstay.cli.SavedServerStore;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.PrintWriter;

/// `mainstay server remove`
@Command(
        name = "remove",
        description =
                "Forgets a saved server and its token. The node itself knows the token still.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay server remove prod"})
final class RemoveServerCommand extends AbstractSavedServerCommand {

    @Parameters(paramLabel = "SERVER", description = "Its name.")
    private String name = "";

    @Override
    void run(SavedServerStore saved, PrintWriter out) {
        saved.remove(name);
        out.println(name + " is forgotten");
    }
}
