package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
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
        description =
                "Makes a virtual host, or changes its description and the type of its new queues.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay vhost create orders --description shop"})
final class CreateVhostCommand extends MessagingAdminCommand {

    @Parameters(index = "0", paramLabel = "VHOST", description = "Name of the virtual host.")
    private String name = "";

    @Option(names = "--description", paramLabel = "TEXT", description = "For people.")
    private String description = "";

    @Option(
            names = "--default-queue-type",
            paramLabel = "TYPE",
            description = "Of queues whose clients name none: classic, quorum or stream.")
    private @Nullable String queueType;

    @Override
    protected int run(AdminClient client) {
        Map<String, Object> body = new HashMap<>(Map.of("description", description));
        if (queueType != null) {
            body.put("defaultQueueType", queueType);
        }
        Object response = client.put("/messaging/vhosts/" + AdminClient.encodeSegment(name), body);
        printResult(response, "virtual host " + name + " is there");
        return ExitCode.OK;
    }
}
