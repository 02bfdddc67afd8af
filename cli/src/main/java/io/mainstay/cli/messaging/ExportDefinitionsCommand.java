package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;

/// `mainstay definitions export`
@Command(
        name = "export",
        description =
                "Prints users and topology as RabbitMQ-compatible JSON. The output contains password hashes: keep it secret.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay definitions export --user root > definitions.json"})
final class ExportDefinitionsCommand extends AdminCommand {

    @Override
    protected int run(AdminClient client) {
        out().println(CliJson.write(client.get("/messaging/definitions")));
        out().flush();
        return ExitCode.OK;
    }
}
