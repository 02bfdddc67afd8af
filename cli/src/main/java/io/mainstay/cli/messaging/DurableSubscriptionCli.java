package io.mainstay.cli.messaging;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.FieldOption;
import io.mainstay.cli.resource.Resource;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay jms subscription`
@Command(
        name = "subscription",
        description = "Manages durable subscriptions.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay jms subscription list"})
public final class DurableSubscriptionCli extends CommandGroup {

    private static final Resource RESOURCE =
            Resource.keyed(
                    "durable subscription {name}",
                    "/messaging/jms/subscriptions",
                    Resource.Scope.VHOST,
                    new Resource.Key("SUBSCRIPTION", "name", "Name of the subscription."));

    private static final FieldOption CLIENT_ID =
            FieldOption.optional(
                            "--client-id",
                            "CLIENT_ID",
                            "clientId",
                            String.class,
                            "The client id of the subscription (default: none).")
                    .withDefault("");

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                RESOURCE.list(
                        "Lists durable subscriptions.",
                        "jms subscription list",
                        "subscription=name",
                        "client id=clientId",
                        "topic",
                        "consumers",
                        "ready",
                        "unacked",
                        "selector"),
                RESOURCE.foundInList()
                        .show(
                                "Shows a durable subscription.",
                                "jms subscription show prices --client-id shop")
                        .query(CLIENT_ID),
                RESOURCE.delete(
                                "Deletes a durable subscription with its messages. Fails while it has a consumer.",
                                "jms subscription delete prices --client-id shop --yes")
                        .confirming("This deletes durable subscription {name} and its messages.")
                        .query(CLIENT_ID));
    }
}
