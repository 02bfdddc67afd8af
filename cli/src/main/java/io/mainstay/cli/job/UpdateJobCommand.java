package io.mainstay.cli.job;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.Map;

/// `mainstay job update`
@Command(
        name = "update",
        description = "Changes a job. Omitted options are kept. Exit code 5 if it does not exist.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay job update nightly-report --when '0 4 * * *'"})
final class UpdateJobCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "JOB", description = "Name of the job.")
    private String name = "";

    @Option(
            names = "--when",
            paramLabel = "WHEN",
            description = "Cron expression, or a timestamp for a single run.")
    private @Nullable String schedule;

    @Option(names = "--url", paramLabel = "URL", description = "URL to POST to.")
    private @Nullable String target;

    @Option(names = "--zone", paramLabel = "ZONE", description = "Time zone of the schedule.")
    private @Nullable String zone;

    @Option(names = "--send", paramLabel = "JSON", description = "Request body.")
    private @Nullable String payload;

    @Override
    protected int run(AdminClient client) {
        if (schedule == null && target == null && zone == null && payload == null) {
            throw new CliException(
                    ExitCode.USAGE, "nothing to update: specify --when, --url, --zone or --send");
        }
        printResult(
                SetJobCommand.writer(client, name).update(this::merge), "job " + name + " updated");
        return ExitCode.OK;
    }

    private Object merge(@Nullable Object current) {
        Map<String, @Nullable Object> body = new LinkedHashMap<>();
        body.put("schedule", schedule == null ? CliJson.member(current, "schedule") : schedule);
        body.put("zone", zone == null ? CliJson.member(current, "zone") : zone);
        body.put("target", target == null ? CliJson.member(current, "target") : target);
        body.put("payload", payload == null ? CliJson.member(current, "payload") : payload);
        return body;
    }
}
