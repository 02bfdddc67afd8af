package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.Map;

/// `mainstay ids`
@Command(
        name = "ids",
        description = "Generates unique, time-ordered ids (Snowflake ids).",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay ids --count 5"})
public final class GenerateIdsCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Option(
            names = "--count",
            paramLabel = "N",
            description = "Number of ids, 1 to 10,000 (default: ${DEFAULT-VALUE}).")
    private int count = 1;

    @Override
    protected int run(AdminClient client) {
        Object response = client.post("/coordination/ids", Map.of("count", count));
        show(
                response,
                () -> {
                    TextTable table = new TextTable("id");
                    CliJson.list(response, "ids").forEach(table::row);
                    return table;
                });
        return ExitCode.OK;
    }
}
