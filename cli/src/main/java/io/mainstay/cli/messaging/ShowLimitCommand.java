package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListItemFinder;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.util.List;

/// `mainstay user limit show` and `mainstay vhost limit show`
abstract class ShowLimitCommand extends AdminCommand {

    abstract LimitTarget target();

    /// Returns the JSON field that names the user or virtual host.
    abstract String ownerField();

    @Override
    protected int run(AdminClient client) {
        LimitTarget target = target();
        Object found =
                ListItemFinder.find(
                        client.get(target.basePath()),
                        "limit " + target.limit() + " of " + target.name(),
                        item ->
                                target.name().equals(CliJson.member(item, ownerField()))
                                        && target.limit().equals(CliJson.member(item, "limit")));
        show(found, () -> LimitCommandSupport.table(List.of(found), ownerField(), ownerField()));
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

        @Override
        String ownerField() {
            return "user";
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

        @Override
        String ownerField() {
            return "vhost";
        }
    }
}
