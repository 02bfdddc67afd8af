package io.mainstay.cli.server;

import io.mainstay.cli.SavedServerStore;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.PrintWriter;

/// `mainstay server use`
@Command(
        name = "use",
        description = "Says which saved server is meant where --server is absent.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay server use prod",
            "  mainstay server use          this machine's node again"
        })
final class UseServerCommand extends AbstractSavedServerCommand {

    @Parameters(
            arity = "0..1",
            paramLabel = "SERVER",
            description = "Its name (default: none, so this machine's node).")
    private @Nullable String name;

    @Override
    void run(SavedServerStore saved, PrintWriter out) {
        saved.use(name);
        out.println(
                name == null
                        ? "this machine's node is meant where --server is absent"
                        : name + " is meant where --server is absent");
    }
}
