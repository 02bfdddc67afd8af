package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.JsonFileReader;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.nio.file.Path;

/// `mainstay definitions import`
@Command(
        name = "import",
        description = {
            "Takes in what RabbitMQ (3.8 to 4.x) or this node exported. What is there under its name stays as it is.",
            "What has no counterpart here, and what was refused, is named; the exit code is then 6 for the latter."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay definitions import rabbitmq-export.json --user root",
            "  rabbitmqctl export_definitions - | mainstay definitions import - --user root"
        })
final class ImportDefinitionsCommand extends AdminCommand {

    @Parameters(paramLabel = "FILE", description = "The file; - for standard input.")
    private Path file = Path.of("");

    @Override
    protected int run(AdminClient client) {
        Object response =
                client.post(
                        "/messaging/definitions",
                        JsonFileReader.read(
                                file, System.in, "give it what RabbitMQ or this node exported"));
        show(
                response,
                () -> {
                    TextTable table = new TextTable("definitions", "");
                    table.row("taken in", importedCount(response));
                    CliJson.list(response, "leftOut").forEach(text -> table.row("left out", text));
                    CliJson.list(response, "refused").forEach(text -> table.row("refused", text));
                    return table;
                });
        if (!isQuiet() && !CliJson.list(response, "closed").isEmpty()) {
            err().println(
                            "mainstay: There are users from now on, who alone may use "
                                    + TextTable.text(CliJson.member(response, "closed")).replace(",", ", ")
                                    + ": everybody else is refused there until they send credentials. Yours are guest and guest, unless the file has others for guest.");
        }
        return CliJson.list(response, "refused").isEmpty() ? ExitCode.OK : ExitCode.CONFLICT;
    }

    private static Object importedCount(@Nullable Object response) {
        int rejected = CliJson.list(response, "refused").size();
        return CliJson.member(response, "items") instanceof Number items
                ? items.longValue() - rejected
                : 0;
    }
}
