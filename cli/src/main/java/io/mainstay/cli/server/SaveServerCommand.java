package io.mainstay.cli.server;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.SavedServer;
import io.mainstay.cli.SavedServerStore;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay server save`
@Command(
        name = "save",
        description =
                "Saves --server, --token, --user and --ca under a name that --server accepts, and replaces a saved server with that name. Verifies the credentials with the node first. Passwords"
                        + " are not saved; tokens are, in a file that only you can read.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay server save prod --server https://10.0.0.5:8700 --ca ca.pem --user ann",
            "  MAINSTAY_TOKEN=$(cat token) mainstay server save prod --server https://10.0.0.5:8700 --use"
        })
class SaveServerCommand extends AdminCommand {

    @Parameters(paramLabel = "NAME", description = "Letters, digits, dots, dashes and underscores.")
    private String name = "";

    @Option(
            names = "--use",
            description = "Makes it the default server, used when --server is omitted.")
    private boolean use;

    final String name() {
        return name;
    }

    @Override
    protected int run(AdminClient client) {
        if (!name.matches("[A-Za-z0-9_-][A-Za-z0-9._-]{0,63}") || name.equals("localhost")) {
            throw new CliException(
                    ExitCode.USAGE,
                    "\""
                            + name
                            + "\" is not a valid name; allowed: letters, digits, dots, dashes, underscores");
        }
        SavedServer server = verify(client);
        SavedServerStore saved = SavedServerStore.load();
        saved.put(name, server);
        if (use) {
            saved.use(name);
        }
        printResult(
                null,
                name
                        + " now points to "
                        + server.url()
                        + (use ? " and is the default server" : ""));
        return ExitCode.OK;
    }

    /// Checks the connection, and returns what is saved.
    SavedServer verify(AdminClient client) {
        client.get("/overview");
        return server().toSave();
    }
}
