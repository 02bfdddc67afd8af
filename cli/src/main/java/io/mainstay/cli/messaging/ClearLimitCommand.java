package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `mainstay user limit delete` and `mainstay vhost limit delete`
abstract class ClearLimitCommand extends AdminCommand {

    abstract LimitTarget target();

    @Override
    protected int run(AdminClient client) {
        LimitTarget target = target();
        Object response = client.delete(target.path());
        printResult(response, target.name() + ": limit " + target.limit() + " cleared");
        return ExitCode.OK;
    }

    @Command(
            name = "delete",
            aliases = "clear",
            description = "Removes a user limit. Requires the ADMIN role.",
            footerHeading = "%nExamples:%n",
            footer = {"  mainstay user limit delete orders-service max-channels --user root"})
    static final class OfUser extends ClearLimitCommand {
        @Mixin private final LimitTarget.OfUser target = new LimitTarget.OfUser();

        @Override
        LimitTarget target() {
            return target;
        }
    }

    @Command(
            name = "delete",
            aliases = "clear",
            description = "Removes a virtual host limit. Requires the ADMIN role.",
            footerHeading = "%nExamples:%n",
            footer = {"  mainstay vhost limit delete shop max-queues --user root"})
    static final class OfVhost extends ClearLimitCommand {
        @Mixin private final LimitTarget.OfVhost target = new LimitTarget.OfVhost();

        @Override
        LimitTarget target() {
            return target;
        }
    }
}
