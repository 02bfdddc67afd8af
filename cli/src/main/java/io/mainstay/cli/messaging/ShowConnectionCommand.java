package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `mainstay connection show`
@Command(
        name = "show",
        description = "Shows the details of a connection, with its channels and consumers.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay connection show node-1.ab12cd34ef56 -o json"})
final class ShowConnectionCommand extends AdminCommand {

    @Parameters(
            index = "0",
            paramLabel = "ID",
            description = "Connection id, from 'mainstay connection list'.")
    private String id = "";

    @Override
    protected String idsPath() {
        return "/messaging/connections?";
    }

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/messaging/connections/" + AdminClient.encodeSegment(id));
        show(response, () -> new TextTable("field", "value").addFlattened("", response));
        return ExitCode.OK;
    }
}
