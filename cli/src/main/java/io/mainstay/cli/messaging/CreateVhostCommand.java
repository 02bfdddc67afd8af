package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ConditionalWriter;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.UpdateSupport;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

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

    String outcome() {
        return "created or updated";
    }

    @Nullable Object write(ConditionalWriter writer, ConditionalWriter.Merge merge) {
        return writer.createOrUpdate(merge);
    }

    @Override
    protected int run(AdminClient client) {
        String path = "/messaging/vhosts/" + AdminClient.encodeSegment(name);
        Object response = write(ConditionalWriter.of(client, path), this::merge);
        printResult(response, "virtual host " + name + " " + outcome());
        return ExitCode.OK;
    }

    /// The admin API clears a description that the request omits.
    private Object merge(@Nullable Object current) {
        Map<String, Object> body = new HashMap<>();
        body.put(
                "description",
                Objects.requireNonNullElse(
                        UpdateSupport.givenOrCurrent(description, current, "description"), ""));
        if (queueType != null) {
            body.put("defaultQueueType", queueType);
        }
        return body;
    }
}
