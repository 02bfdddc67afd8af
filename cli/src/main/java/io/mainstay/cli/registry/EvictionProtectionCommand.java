package io.mainstay.cli.registry;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay registry protect`
@Command(
        name = "protect",
        description =
                "Shows whether eviction protection (self-preservation) is suspending evictions and why, or turns it on or off.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay registry protect", "  mainstay registry protect off --yes"})
final class EvictionProtectionCommand extends RegistryAdminCommand {

    @Parameters(arity = "0..1", paramLabel = "on|off", description = "The new state.")
    private @Nullable String newState;

    @Option(names = "--yes", description = "Skips the confirmation prompt.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        if (newState == null) {
            Object response = client.get("/registry/protection");
            show(response, () -> table(response));
            return ExitCode.OK;
        }
        if (!newState.equals("on") && !newState.equals("off")) {
            throw new CliException(
                    ExitCode.USAGE, "\"" + newState + "\" is invalid; allowed: on, off");
        }
        if (newState.equals("off")) {
            confirm(yes, "Without protection, a network partition may evict all instances.");
        }
        Object response = client.put("/registry/protection?enabled=" + newState.equals("on"), null);
        printResult(response, "protection is " + newState);
        return ExitCode.OK;
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table = new TextTable("scope", "held", "expected", "missing", "explanation");
        row(table, CliJson.member(response, "global"));
        CliJson.list(response, "services").forEach(scope -> row(table, scope));
        return table;
    }

    private static void row(TextTable table, @Nullable Object scope) {
        table.row(
                CliJson.member(scope, "name"),
                CliJson.member(scope, "tripped"),
                CliJson.member(scope, "expected"),
                CliJson.member(scope, "missing"),
                CliJson.member(scope, "explanation"));
    }
}
