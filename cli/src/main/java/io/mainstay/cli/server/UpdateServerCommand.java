package io.mainstay.cli.server;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.SavedServer;
import io.mainstay.cli.SavedServerStore;
import io.mainstay.cli.UpdateSupport;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `mainstay server update`
@Command(
        name = "update",
        description =
                "Changes --server, --token, --user or --ca of a saved server. Omitted options are kept, so the saved token is sent to a new address; environment variables are ignored. --token and --user replace each other, and an empty value removes one. Checks the connection first. Exit code 5 if the name is not saved.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay server update prod --server https://10.0.0.6:8700"})
final class UpdateServerCommand extends AdminCommand {

    @Parameters(paramLabel = "SERVER", description = "Name of the saved server.")
    private String name = "";

    @Override
    protected void prepare() {
        UpdateSupport.requireAny(
                "--server, --token, --user or --ca",
                isOnCommandLine("--server"),
                isOnCommandLine("--token"),
                isOnCommandLine("--user"),
                isOnCommandLine("--ca"));
        server().defaultTo(SavedServerStore.load().get(name), this::isOnCommandLine);
    }

    @Override
    protected int run(AdminClient client) {
        client.get("/overview");
        SavedServer updated = server().toSave();
        SavedServerStore.load().put(name, updated);
        printResult(null, "saved server " + name + " updated; it points to " + updated.url());
        return ExitCode.OK;
    }
}
