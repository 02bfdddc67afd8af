package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.HashMap;
import java.util.Map;

/// `mainstay vhost create`
@Command(
        name = "create",
        description = "Creates a virtual host, or updates its description and default queue type.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay vhost create orders --description shop"})
class CreateVhostCommand extends MessagingAdminCommand {

    @Parameters(index = "0", paramLabel = "VHOST", description = "Name of the virtual host.")
    private String name = "";

    @Option(
            names = "--description",
            paramLabel = "TEXT",
            description = "Free-form description (default: unchanged).")
    private @Nullable String description;

    @Option(
            names = "--default-queue-type",
            paramLabel = "TYPE",
            description =
                    "Type of queues that are declared without one: classic, quorum or stream.")
    private @Nullable String queueType;

    final String name() {
        return name;
    }

    String outcome() {
        return "created or updated";
    }

    @Override
    protected int run(AdminClient client) {
        Map<String, Object> body = new HashMap<>();
        body.put("description", description == null ? currentDescription(client) : description);
        if (queueType != null) {
            body.put("defaultQueueType", queueType);
        }
        Object response = client.put("/messaging/vhosts/" + AdminClient.encodeSegment(name), body);
        printResult(response, "virtual host " + name + " " + outcome());
        return ExitCode.OK;
    }

    /// The admin API clears a description that the request omits.
    private String currentDescription(AdminClient client) {
        for (Object vhost : CliJson.list(client.get("/messaging/vhosts"), "items")) {
            if (name.equals(CliJson.member(vhost, "name"))
                    && CliJson.member(vhost, "description") instanceof String current) {
                return current;
            }
        }
        return "";
    }
}
