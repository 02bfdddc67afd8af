package io.mainstay.cli.messaging;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.FieldOption;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Key;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay vhost limit`
@Command(
        name = "limit",
        description = "Manages the limits of virtual hosts: max-connections and max-queues.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay vhost limit set shop max-queues 100 --user root"})
public final class VhostLimitCli extends CommandGroup {

    private static final Resource LIMIT =
            Resource.keyed(
                    "limit {limit} of {vhost}",
                    "/messaging/vhost-limits",
                    Scope.CLUSTER,
                    new Key("VHOST", "vhost", "Name of the virtual host."),
                    new Key("LIMIT", "limit", "max-connections or max-queues."));

    private static final List<FieldOption> FIELDS =
            List.of(FieldOption.parameter("MAX", "most", Integer.class, "The maximum, 0 or more."));

    private static final String SET_MESSAGE = "{limit} of {vhost} set to {most}";

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                LIMIT.list(
                                "Lists the limits of all virtual hosts.",
                                "vhost limit list",
                                "virtual host=vhost",
                                "limit",
                                "max=most")
                        .withoutListOptions(),
                LIMIT.show("Shows one virtual host limit.", "vhost limit show shop max-queues")
                        .columns("vhost", "limit", "max=most"),
                LIMIT.create(
                                "Creates a virtual host limit. Exit code 6 if it is already set. Requires the ADMIN role.",
                                "vhost limit create shop max-queues 100 --user root",
                                FIELDS)
                        .printing(SET_MESSAGE),
                LIMIT.putIfPresent(
                                "Changes a virtual host limit. Exit code 5 if it is not set. Requires the ADMIN role.",
                                "vhost limit update shop max-queues 100 --user root",
                                FIELDS)
                        .printing(SET_MESSAGE),
                LIMIT.put(
                                "Sets a virtual host limit. Existing connections and queues above it are kept. Requires the ADMIN role.",
                                "vhost limit set shop max-queues 100 --user root",
                                FIELDS)
                        .printing(SET_MESSAGE)
                        .named("set"),
                LIMIT.delete(
                                "Removes a virtual host limit. Requires the ADMIN role.",
                                "vhost limit delete shop max-queues --user root")
                        .printing("{vhost}: limit {limit} cleared")
                        .named("delete", "clear"));
    }
}
