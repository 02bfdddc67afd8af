package io.mainstay.cli.job;

import io.mainstay.cli.CommandTree;
import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay job`
@Command(
        name = "job",
        description =
                "Manages scheduled (cron) jobs: HTTP calls to services, triggered once per cluster at each due time.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay job create nightly-report '30 3 * * *' lb://reports/nightly"})
@Subcommands({
    ListJobsCommand.class,
    ShowJobCommand.class,
    CreateJobCommand.class,
    UpdateJobCommand.class,
    SetJobCommand.class,
    RemoveJobCommand.class
})
public final class JobCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;

    public static CommandTree addTo(CommandTree tree) {
        return tree.add("job", JobCli::new);
    }
}
