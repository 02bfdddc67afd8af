package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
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
            "Imports definitions exported by RabbitMQ (3.8 to 4.x) or Mainstay. Existing objects with the same name are not changed.",
            "Lists skipped (unsupported) and rejected definitions. Exit code 6 if any was rejected."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay definitions import rabbitmq-export.json --user root",
            "  rabbitmqctl export_definitions - | mainstay definitions import - --user root"
        })
final class ImportDefinitionsCommand extends AdminCommand {

    @Parameters(paramLabel = "FILE", description = "The definitions file; - for standard input.")
    private Path file = Path.of("");

    @Override
    protected int run(AdminClient client) {
        Object response =
                client.post(
                        "/messaging/definitions",
                        JsonFileReader.read(
                                file,
                                System.in,
                                "expected a definitions export from RabbitMQ or Mainstay"));
        show(
                response,
                () -> {
                    TextTable table = new TextTable("definitions", "");
                    table.row("imported", importedCount(response));
                    CliJson.list(response, "leftOut").forEach(text -> table.row("skipped", text));
                    CliJson.list(response, "refused").forEach(text -> table.row("rejected", text));
                    return table;
                });
        if (!isQuiet() && !CliJson.list(response, "closed").isEmpty()) {
            err().println(
                            "mainstay: Users now exist, so authentication is required on "
                                    + TextTable.text(CliJson.member(response, "closed"))
                                            .replace(",", ", ")
                                    + ": clients without credentials are rejected. Your credentials are guest/guest, unless the file sets another password for guest.");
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
