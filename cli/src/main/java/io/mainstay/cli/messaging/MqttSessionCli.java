package io.mainstay.cli.messaging;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.CellFormat;
import io.mainstay.cli.resource.FieldOption;
import io.mainstay.cli.resource.Resource;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay mqtt session`
@Command(
        name = "session",
        description = "Manages MQTT sessions.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay mqtt session list"})
public final class MqttSessionCli extends CommandGroup {

    private static final Resource RESOURCE =
            Resource.keyed(
                    "MQTT session {clientId}",
                    "/messaging/mqtt/sessions",
                    Resource.Scope.VHOST,
                    new Resource.Key("CLIENT_ID", "clientId", "The client id."));

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                RESOURCE.list(
                                "Lists connected and offline sessions.",
                                "mqtt session list --prefix sensor-",
                                "client id=clientId",
                                "user",
                                "connected",
                                "ready",
                                "unacked",
                                "expires=expiresMs",
                                "filters")
                        .formatting("expiresMs", CellFormat.TIME)
                        .followingCursors()
                        .query(
                                FieldOption.optional(
                                        "--prefix",
                                        "PREFIX",
                                        "prefix",
                                        String.class,
                                        "Only client ids that start with this.")),
                RESOURCE.show("Shows a session.", "mqtt session show sensor-7").atCursor(),
                RESOURCE.delete(
                                "Deletes a session with its subscriptions and messages. Closes its connection and publishes its will.",
                                "mqtt session delete sensor-7 --yes")
                        .confirming("This deletes MQTT session {clientId} and its messages."));
    }
}
