package io.mainstay.cli.user;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `mainstay user key show`
@Command(
        name = "show",
        description = "Shows the user of an access key, and when its secret was set.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay user key show orders-key --user root"})
final class ShowAccessKeyCommand extends AccessKeyCommand {

    @Parameters(
            index = "0",
            paramLabel = "KEY",
            description = "The access key, which clients send as their name.")
    private String id = "";

    @Override
    protected int run(AdminClient client) {
        Object key = findKey(client, id);
        show(key, () -> new TextTable("field", "value").addFlattened("", key));
        return ExitCode.OK;
    }
}
