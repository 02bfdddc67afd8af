package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;

/// `mainstay user limit update` and `mainstay vhost limit update`
final class UpdateLimitCommands {

    private UpdateLimitCommands() {}

    @Command(
            name = "update",
            description =
                    "Changes a user limit. Exit code 5 if it is not set. Requires the ADMIN role.",
            footerHeading = "%nExamples:%n",
            footer = {"  mainstay user limit update orders-service max-channels 100 --user root"})
    static final class OfUser extends SetLimitCommand.OfUser {
        @Override
        @Nullable Object write(AdminClient client, Object body) {
            return target().update(client, body);
        }
    }

    @Command(
            name = "update",
            description =
                    "Changes a virtual host limit. Exit code 5 if it is not set. Requires the ADMIN role.",
            footerHeading = "%nExamples:%n",
            footer = {"  mainstay vhost limit update shop max-queues 100 --user root"})
    static final class OfVhost extends SetLimitCommand.OfVhost {
        @Override
        @Nullable Object write(AdminClient client, Object body) {
            return target().update(client, body);
        }
    }
}
