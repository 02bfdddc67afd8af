package io.mainstay.cli.server;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.Existence;
import io.mainstay.cli.SavedServerStore;

import picocli.CommandLine.Command;

/// `mainstay server create`
@Command(
        name = "create",
        description =
                "Saves --server, --token, --user and --ca under a new name that --server accepts. Exit code 6 if the name exists. Verifies the credentials with the node first. Passwords are not saved; tokens are, in a file that only you can read.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay server create prod --server https://10.0.0.5:8700 --ca ca.pem --user ann"
        })
final class CreateServerCommand extends SaveServerCommand {

    @Override
    protected int run(AdminClient client) {
        if (SavedServerStore.load().all().containsKey(name())) {
            throw Existence.conflict("saved server " + name(), "server update");
        }
        return super.run(client);
    }
}
