package io.mainstay.cli.job;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.CommandSubject;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.FieldOption;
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

    private static final List<FieldOption> FIELDS =
            List.of(
                    FieldOption.parameter(
                            "WHEN",
                            "schedule",
                            String.class,
                            "Cron expression (minute, hour, day, month, day of week), or a timestamp for a single run."),
                    FieldOption.parameter(
                            "URL",
                            "target",
                            String.class,
                            "URL to POST to; retried until it responds with 2xx."),
                    FieldOption.optional(
                                    "--zone",
                                    "ZONE",
                                    "zone",
                                    String.class,
                                    "Time zone of the schedule (default: UTC).")
                            .withDefault("UTC"),
                    FieldOption.optional(
                                    "--send",
                                    "JSON",
                                    "payload",
                                    String.class,
                                    "Request body (default: {}).")
                            .withDefault("{}"));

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
                        "parked",
                        "last",
                        "transaction=lastTransaction"),
                JOB.show("Shows one job.", "job show nightly-report"),
                create(),
                update(),
                set(),
                Subcommand.of(ResolveJobsCommand.class),
                JOB.delete(
                                "Removes a job. A run in progress continues.",
                                "job delete nightly-report")
                        .printing("job {name} removed"));
    }

    @Override
    protected CommandSubject subject() {
        return CommandSubject.TRANSACTIONS;
    }

    private static Subcommand create() {
        return JOB.create(
                        "Creates a job. Exit code 6 if it exists.",
                        "job create nightly-report '30 3 * * *' lb://reports/nightly --zone Europe/Berlin",
                        FIELDS)
                .printing("job {name} is set");
    }

    private static Subcommand update() {
        List<FieldOption> fields =
                List.of(
                        FieldOption.optional(
                                "--when",
                                "WHEN",
                                "schedule",
                                String.class,
                                "Cron expression, or a timestamp for a single run."),
                        FieldOption.optional(
                                "--url", "URL", "target", String.class, "URL to POST to."),
                        FieldOption.optional(
                                "--zone",
                                "ZONE",
                                "zone",
                                String.class,
                                "Time zone of the schedule."),
                        FieldOption.optional(
                                "--send", "JSON", "payload", String.class, "Request body."));
        return JOB.update(
                        "Changes a job. Omitted options are kept. Exit code 5 if it does not exist.",
                        "job update nightly-report --when '0 4 * * *'",
                        fields)
                .sendingDeclaredFields();
    }

    private static Subcommand set() {
        return JOB.put(
                        "Creates a job, or replaces the one with the same name.",
                        "job set nightly-report '30 3 * * *' lb://reports/nightly --zone Europe/Berlin",
                        FIELDS)
                .printing("job {name} is set")
                .named("set")
                .example(
                        "job set opening 2099-12-24T18:00:00Z http://10.0.0.5:8080/open --send '{\"shop\":7}'");
    }
}
