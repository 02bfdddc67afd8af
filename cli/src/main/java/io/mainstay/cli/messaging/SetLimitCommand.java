package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.util.Map;

/// `mainstay user limit set` and `mainstay vhost limit set`
abstract class SetLimitCommand extends AdminCommand {

    @Parameters(index = "2", paramLabel = "MAX", description = "The maximum, 0 or more.")
    private int max;

    abstract LimitTarget target();

    @Nullable Object write(AdminClient client, Object body) {
        return client.put(target().path(), body);
    }

    @Override
    protected int run(AdminClient client) {
        LimitTarget target = target();
        Object response = write(client, Map.of("most", max));
        printResult(response, target.limit() + " of " + target.name() + " set to " + max);
        return ExitCode.OK;
    }

    @Command(
            name = "set",
            description =
                    "Sets a user limit. Existing connections and channels above it stay open. Requires the ADMIN role.",
            footerHeading = "%nExamples:%n",
            footer = {"  mainstay user limit set orders-service max-channels 100 --user root"})
    static class OfUser extends SetLimitCommand {
        @Mixin private final LimitTarget.OfUser target = new LimitTarget.OfUser();

        @Override
        LimitTarget target() {
            return target;
        }
    }

    @Command(
            name = "set",
            description =
                    "Sets a virtual host limit. Existing connections and queues above it are kept. Requires the ADMIN role.",
            footerHeading = "%nExamples:%n",
            footer = {"  mainstay vhost limit set shop max-queues 100 --user root"})
    static class OfVhost extends SetLimitCommand {
        @Mixin private final LimitTarget.OfVhost target = new LimitTarget.OfVhost();

        @Override
        LimitTarget target() {
            return target;
        }
    }
}
