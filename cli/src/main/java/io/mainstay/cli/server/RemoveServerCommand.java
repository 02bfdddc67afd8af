package io.mainstay.cli.server;

import io.mainstay.cli.SavedServerStore;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.PrintWriter;

/// `mainstay server delete`
@Command(
        name = "delete",
        description =
                "Removes a saved server and its stored token. The token stays valid on the node.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay server delete prod"})
final class RemoveServerCommand extends AbstractSavedServerCommand {

    @Parameters(paramLabel = "SERVER", description = "Name of the saved server.")
    private String name = "";

    @Override
    void run(SavedServerStore saved, PrintWriter out) {
        saved.remove(name);
        out.println(name + " removed");
    }
}
