package io.mainstay.cli.cluster;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.util.Map;

/// `mainstay cluster finalize`
@Command(
        name = "finalize",
        description = {
            "Finalizes a rolling upgrade: nodes start writing formats that only the new release can read. Until then, each node can be rolled back to the previous release.",
            "Rejected while any node runs a release that cannot read the new formats."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay cluster finalize --dry-run", "  mainstay cluster finalize"})
final class FinalizeUpgradeCommand extends AdminCommand {

    @Option(names = "--dry-run", description = "Shows the plan and changes nothing.")
    private boolean dryRun;

    @Override
    protected int run(AdminClient client) {
        Object response = client.post("/cluster/finalize", Map.of("dryRun", dryRun));
        printResult(response, TextTable.printableMessage(CliJson.member(response, "sentence")));
        return ExitCode.OK;
    }
}
