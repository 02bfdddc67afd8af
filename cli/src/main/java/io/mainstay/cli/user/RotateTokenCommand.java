package io.mainstay.cli.user;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ConditionalWriter;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `mainstay user token update`
@Command(
        name = "update",
        description =
                "Replaces a token with a new one and prints it once. Clients that use the old token are rejected from then on.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay user token update deploy ci --user root"})
final class RotateTokenCommand extends UserAdminCommand {

    @Parameters(index = "0", paramLabel = "USER", description = "Owner of the token.")
    private String name = "";

    @Parameters(index = "1", paramLabel = "LABEL", description = "Label that identifies the token.")
    private String label = "";

    @Override
    protected int run(AdminClient client) {
        rejectQuiet("token", "");
        Object response =
                ConditionalWriter.inAnyVersion(
                                client,
                                tokenPath(name, label),
                                () -> findToken(client, name, label))
                        .update(_ -> null);
        printResult(
                response,
                "replaced token "
                        + label
                        + " of user "
                        + name
                        + secretLine(response, "token", "Token"));
        return ExitCode.OK;
    }
}
