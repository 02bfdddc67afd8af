package io.mainstay.cli.job;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ResolveCommand;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// `mainstay job resolve`
@Command(
        name = "resolve",
        description =
                "Runs or skips one-time jobs that a restore has parked. Exit code 6 if any is not resolved.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay job resolve run payout", "  mainstay job resolve skip --all --yes"})
final class ResolveJobsCommand extends ResolveCommand {

    @Parameters(index = "0", paramLabel = "ACTION", description = "run or skip.")
    private String action = "";

    @Parameters(index = "1..*", paramLabel = "JOB", description = "Job names.")
    private List<String> jobs = new ArrayList<>();

    @Override
    protected int run(AdminClient client) {
        return resolve(client, "job", jobs, Map.of("action", action));
    }

    @Override
    protected List<String> listParked(AdminClient client) {
        return CliJson.list(client.get("/jobs"), "items").stream()
                .filter(job -> Boolean.TRUE.equals(CliJson.member(job, "parked")))
                .map(job -> String.valueOf(CliJson.member(job, "name")))
                .toList();
    }
}
