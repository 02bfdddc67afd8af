package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `mainstay exchange show`
@Command(
        name = "show",
        description = "Shows the details of an exchange.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay exchange show events"})
final class ShowExchangeCommand extends MessagingAdminCommand {

    @Parameters(index = "0", paramLabel = "EXCHANGE", description = "Name of the exchange.")
    private String exchange = "";

    @Override
    protected int run(AdminClient client) {
        Object response = client.get(path("exchanges", exchange));
        show(response, () -> new TextTable("field", "value").addFlattened("", response));
        return ExitCode.OK;
    }
}
