package io.mainstay.cli.server;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.SavedServer;
import io.mainstay.cli.SavedServerStore;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `mainstay server logout`
@Command(
        name = "logout",
        description =
                "Ends the session of 'mainstay server login' on all nodes. The address stays saved.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay server logout prod"})
final class ServerLogoutCommand extends AdminCommand {

    @Parameters(paramLabel = "SERVER", description = "Name of the saved server.")
    private String name = "";

    @Override
    protected void prepare() {
        SavedServer saved = SavedServerStore.load().get(name);
        if (!(saved.token() instanceof String token && token.startsWith("session."))) {
            throw new CliException(ExitCode.NOT_FOUND, "saved server " + name + " has no session");
        }
        server().defaultTo(saved, option -> option.equals("--server") && isOnCommandLine(option));
    }

    @Override
    protected int run(AdminClient client) {
        client.delete("/session");
        SavedServerStore store = SavedServerStore.load();
        SavedServer saved = store.get(name);
        store.put(name, new SavedServer(saved.url(), null, null, saved.ca()));
        printResult(null, "logged out of " + name);
        return ExitCode.OK;
    }
}
