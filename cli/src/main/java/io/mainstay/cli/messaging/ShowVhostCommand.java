package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListItemFinder;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `mainstay vhost show`
@Command(
        name = "show",
        description = "Shows one virtual host.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay vhost show orders"})
final class ShowVhostCommand extends MessagingAdminCommand {

    @Parameters(index = "0", paramLabel = "VHOST", description = "Name of the virtual host.")
    private String name = "";

    @Override
    protected int run(AdminClient client) {
        Object response = client.get("/messaging/vhosts");
        Object found =
                ListItemFinder.find(
                        response,
                        "virtual host " + name,
                        item -> name.equals(CliJson.member(item, "name")));
        show(found, () -> new TextTable("field", "value").addFlattened("", found));
        return ExitCode.OK;
    }
}
