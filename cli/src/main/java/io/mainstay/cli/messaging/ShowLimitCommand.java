package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.util.List;

/// `mainstay user limit show` and `mainstay vhost limit show`
abstract class ShowLimitCommand extends AdminCommand {

    abstract LimitTarget target();

    @Override
    protected int run(AdminClient client) {
        LimitTarget target = target();
        Object found = target.find(client);
        String owner = target.ownerField();
        show(found, () -> LimitCommandSupport.table(List.of(found), owner, owner));
        return ExitCode.OK;
    }

    @Command(
            name = "show",
            description = "Shows one user limit. Requires the ADMIN role.",
            footerHeading = "%nExamples:%n",
            footer = {"  mainstay user limit show orders-service max-channels --user root"})
    static final class OfUser extends ShowLimitCommand {
        @Mixin private final LimitTarget.OfUser target = new LimitTarget.OfUser();

        @Override
        LimitTarget target() {
            return target;
        }
    }

    @Command(
            name = "show",
            description = "Shows one virtual host limit.",
            footerHeading = "%nExamples:%n",
            footer = {"  mainstay vhost limit show shop max-queues"})
    static final class OfVhost extends ShowLimitCommand {
        @Mixin private final LimitTarget.OfVhost target = new LimitTarget.OfVhost();

        @Override
        LimitTarget target() {
            return target;
        }
    }
}
