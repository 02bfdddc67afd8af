package io.mainstay.cli.cluster;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.util.Map;

/// `mainstay cluster confirm-time`
@Command(
        name = "confirm-time",
        description =
                "Confirms that the clock is right after a gap in time, which 'mainstay status' reports. Retention then deletes what has expired in the gap, and old backups are pruned.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay cluster confirm-time --yes"})
final class ConfirmTimeCommand extends AdminCommand {
    @Option(names = "--yes", description = "Skips the confirmation prompt.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        confirm(yes, "Delete the data and the backups that have expired in the gap?");
        printResult(
                client.post("/cluster/confirm-time", Map.of()),
                "retention follows the clock again");
        return ExitCode.OK;
    }
}
