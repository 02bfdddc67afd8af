package io.mainstay.cli.job;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.CommandSubject;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay job`
@Command(
        name = "job",
        description =
                "Manages scheduled (cron) jobs: HTTP calls to services, triggered once per cluster at each due time.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay job create nightly-report '30 3 * * *' lb://reports/nightly"})
public final class JobCli extends CommandGroup {

    private static final Resource JOB = Resource.named("job", "/jobs", Scope.NAMESPACE, "JOB");

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                JOB.list(
                        "Lists the jobs with their next run time and the transaction of their last run.",
                        "job list",
                        "name",
                        "schedule",
                        "zone",
                        "target",
                        "next",
                        "last",
                        "transaction=lastTransaction"),
                JOB.show("Shows one job.", "job show nightly-report").foundInListBy("name"),
                Subcommand.of(CreateJobCommand.class),
                Subcommand.of(UpdateJobCommand.class),
                Subcommand.of(SetJobCommand.class),
                JOB.delete(
                                "Removes a job. A run in progress continues.",
                                "job delete nightly-report")
                        .printing("job %s removed"));
    }

    @Override
    protected CommandSubject subject() {
        return CommandSubject.TRANSACTIONS;
    }
}
