package io.mainstay.cli.server;

import io.mainstay.cli.SavedServerStore;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.PrintWriter;

/// `mainstay server use`
@Command(
        name = "use",
        description = "Sets the default server, used when --server is omitted.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay server use prod",
            "  mainstay server use          defaults to the local node again"
        })
final class UseServerCommand extends AbstractSavedServerCommand {

    @Parameters(
            arity = "0..1",
            paramLabel = "SERVER",
            description = "Name of the saved server (default: none, which selects the local node).")
    private @Nullable String name;

    @Override
    void run(SavedServerStore saved, PrintWriter out) {
        saved.use(name);
        out.println(
                name == null
                        ? "the local node is now the default server"
                        : name + " is now the default server");
    }
}
