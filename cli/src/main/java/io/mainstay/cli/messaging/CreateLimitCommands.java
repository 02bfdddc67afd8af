package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;

/// `mainstay user limit create` and `mainstay vhost limit create`
final class CreateLimitCommands {

    private CreateLimitCommands() {}

    @Command(
            name = "create",
            description =
                    "Creates a user limit. Exit code 6 if it is already set. Requires the ADMIN role.",
            footerHeading = "%nExamples:%n",
            footer = {"  mainstay user limit create orders-service max-channels 100 --user root"})
    static final class OfUser extends SetLimitCommand.OfUser {
        @Override
        @Nullable Object write(AdminClient client, Object body) {
            return target().create(client, body);
        }
    }

    @Command(
            name = "create",
            description =
                    "Creates a virtual host limit. Exit code 6 if it is already set. Requires the ADMIN role.",
            footerHeading = "%nExamples:%n",
            footer = {"  mainstay vhost limit create shop max-queues 100 --user root"})
    static final class OfVhost extends SetLimitCommand.OfVhost {
        @Override
        @Nullable Object write(AdminClient client, Object body) {
            return target().create(client, body);
        }
    }
}
