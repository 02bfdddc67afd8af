package io.mainstay.cli.user;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `mainstay user token show`
@Command(
        name = "show",
        description =
                "Shows the role and namespaces that a token grants. The token itself cannot be read.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay user token show deploy ci --user root"})
final class ShowTokenCommand extends UserAdminCommand {

    @Parameters(index = "0", paramLabel = "USER", description = "Owner of the token.")
    private String name = "";

    @Parameters(index = "1", paramLabel = "LABEL", description = "Label that identifies the token.")
    private String label = "";

    @Override
    protected int run(AdminClient client) {
        Object found = findToken(client, name, label);
        show(found, () -> new TextTable("field", "value").addFlattened("", found));
        return ExitCode.OK;
    }
}
