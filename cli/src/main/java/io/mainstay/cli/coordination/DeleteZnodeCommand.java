package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay znode delete`
@Command(
        name = "delete",
        description = "Deletes a znode.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay znode delete /config/shop",
            "  mainstay znode delete /old --all --yes"
        })
final class DeleteZnodeCommand extends AdminCommand {

    @Mixin private ZnodeTreeOptions znodes = new ZnodeTreeOptions();

    @Parameters(index = "0", paramLabel = "PATH", description = "Its path.")
    private String path = "";

    @Option(names = "--all", description = "Also all that is below it, in one step.")
    private boolean all;

    @Option(names = "--yes", description = "Does not ask.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        if (all) {
            confirm(yes, "Delete " + path + " and all below it?");
        }
        printResult(client.delete(znodes.znodePath(path) + "&all=" + all), path + " is deleted");
        return ExitCode.OK;
    }
}
