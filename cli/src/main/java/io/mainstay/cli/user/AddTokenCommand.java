package io.mainstay.cli.user;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay user token create`
@Command(
        name = "create",
        description = "Creates an API token and prints it once.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay user token create deploy ci --user root",
            "  mainstay user token create deploy ci --replace --user root"
        })
final class AddTokenCommand extends UserAdminCommand {

    @Parameters(index = "0", paramLabel = "USER", description = "Owner of the token.")
    private String name = "";

    @Parameters(index = "1", paramLabel = "LABEL", description = "Label that identifies the token.")
    private String label = "";

    @Option(names = "--replace", description = "Replaces an existing token with this label.")
    private boolean replace;

    @Override
    protected int run(AdminClient client) {
        rejectQuiet("token", "");
        String path = tokenPath(name, label);
        Object response =
                replace
                        ? client.put(path, null)
                        : client.create(
                                path,
                                null,
                                "token " + label + " of user " + name,
                                "user token update");
        printResult(
                response,
                "created token "
                        + label
                        + " for user "
                        + name
                        + secretLine(response, "token", "Token"));
        return ExitCode.OK;
    }
}
