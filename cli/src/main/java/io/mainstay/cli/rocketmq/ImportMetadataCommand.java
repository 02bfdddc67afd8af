package io.mainstay.cli.rocketmq;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// `mainstay rocketmq import`
@Command(
        name = "import",
        description = "Creates the topics and consumer groups of a RocketMQ cluster.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay rocketmq import export/metadata.json"})
final class ImportMetadataCommand extends RocketMqCommand {

    @Parameters(
            index = "0",
            paramLabel = "FILE",
            description = "The output of 'mqadmin exportMetadata'.")
    private Path file = Path.of("");

    @Override
    protected int run(AdminClient client) {
        Object response;
        try {
            response = client.postBytes("/rocketmq/metadata", Files.readAllBytes(file));
        } catch (IOException e) {
            throw new CliException(ExitCode.USAGE, "cannot read " + file + ": " + e);
        }
        printResult(
                response,
                "imported %d topics and %d groups"
                        .formatted(number(response, "topics"), number(response, "groups")));
        List<?> rejected = CliJson.list(response, "rejected");
        rejected.forEach(
                reason -> err().println("not imported: " + TextTable.printableMessage(reason)));
        return rejected.isEmpty() ? ExitCode.OK : ExitCode.CONFLICT;
    }
}
