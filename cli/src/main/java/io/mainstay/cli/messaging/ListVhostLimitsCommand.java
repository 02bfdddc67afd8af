package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;

/// `mainstay vhost limit list`
@Command(
        name = "list",
        description = "Lists the limits of all virtual hosts.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay vhost limit list"})
final class ListVhostLimitsCommand extends AdminCommand {

    @Override
    protected int run(AdminClient client) {
        Object response = client.get(LimitCommandSupport.VHOST_LIMITS_PATH);
        show(response, () -> LimitCommandSupport.table(response, "vhost", "virtual host"));
        return ExitCode.OK;
    }
}
