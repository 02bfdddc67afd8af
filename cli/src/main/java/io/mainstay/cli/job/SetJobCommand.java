package io.mainstay.cli.job;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ConditionalWriter;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListItemFinder;
import io.mainstay.cli.NamespaceOption;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.Map;

/// `mainstay job set`
@Command(
        name = "set",
        description = "Creates a job, or replaces the one with the same name.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay job set nightly-report '30 3 * * *' lb://reports/nightly --zone Europe/Berlin",
            "  mainstay job set opening 2099-12-24T18:00:00Z http://10.0.0.5:8080/open --send '{\"shop\":7}'"
        })
class SetJobCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "JOB", description = "Name of the job.")
    private String name = "";

    @Parameters(
            index = "1",
            paramLabel = "WHEN",
            description =
                    "Cron expression (minute, hour, day, month, day of week), or a timestamp for a single run.")
    private String schedule = "";

    @Parameters(
            index = "2",
            paramLabel = "URL",
            description = "URL to POST to; retried until it responds with 2xx.")
    private String target = "";

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description = "Time zone of the schedule (default: ${DEFAULT-VALUE}).")
    private String zone = "UTC";

    @Option(
            names = "--send",
            paramLabel = "JSON",
            description = "Request body (default: ${DEFAULT-VALUE}).")
    private String payload = "{}";

    final String name() {
        return name;
    }

    @Nullable Object write(AdminClient client, Object body) {
        return client.put(path(name), body);
    }

    private static String path(String name) {
        return "/jobs/" + AdminClient.encodeSegment(name);
    }

    static ConditionalWriter writer(AdminClient client, String name) {
        return ConditionalWriter.of(
                client,
                path(name),
                () ->
                        ListItemFinder.find(
                                client.get("/jobs"),
                                "job " + name,
                                item -> name.equals(CliJson.member(item, "name"))));
    }

    @Override
    protected int run(AdminClient client) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("schedule", schedule);
        body.put("zone", zone);
        body.put("target", target);
        body.put("payload", payload);
        printResult(write(client, body), "job " + name + " is set");
        return ExitCode.OK;
    }
}
