package io.mainstay.cli.messaging;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.FieldOption;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Key;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay user limit`
@Command(
        name = "limit",
        description = "Manages the messaging limits of users: max-connections and max-channels.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay user limit set orders-service max-channels 100 --user root"})
public final class UserLimitCli extends CommandGroup {

    private static final Resource LIMIT =
            Resource.keyed(
                    "limit {limit} of {user}",
                    "/messaging/user-limits",
                    Scope.CLUSTER,
                    new Key("USER", "user", "Name of the user."),
                    new Key("LIMIT", "limit", "max-connections or max-channels."));

    private static final List<FieldOption> FIELDS =
            List.of(FieldOption.parameter("MAX", "most", Integer.class, "The maximum, 0 or more."));

    private static final String SET_MESSAGE = "{limit} of {user} set to {most}";

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                LIMIT.list(
                                "Lists the limits of all users. Requires the ADMIN role.",
                                "user limit list --user root",
                                "user",
                                "limit",
                                "max=most")
                        .withoutListOptions(),
                LIMIT.show(
                                "Shows one user limit. Requires the ADMIN role.",
                                "user limit show orders-service max-channels --user root")
                        .columns("user", "limit", "max=most"),
                LIMIT.create(
                                "Creates a user limit. Exit code 6 if it is already set. Requires the ADMIN role.",
                                "user limit create orders-service max-channels 100 --user root",
                                FIELDS)
                        .printing(SET_MESSAGE),
                LIMIT.putIfPresent(
                                "Changes a user limit. Exit code 5 if it is not set. Requires the ADMIN role.",
                                "user limit update orders-service max-channels 100 --user root",
                                FIELDS)
                        .printing(SET_MESSAGE),
                LIMIT.put(
                                "Sets a user limit. Existing connections and channels above it stay open. Requires the ADMIN role.",
                                "user limit set orders-service max-channels 100 --user root",
                                FIELDS)
                        .printing(SET_MESSAGE)
                        .named("set"),
                LIMIT.delete(
                                "Removes a user limit. Requires the ADMIN role.",
                                "user limit delete orders-service max-channels --user root")
                        .printing("{user}: limit {limit} cleared")
                        .named("delete", "clear"));
    }
}
