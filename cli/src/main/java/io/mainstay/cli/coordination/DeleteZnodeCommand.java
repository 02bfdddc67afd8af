package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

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

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Mixin private ZnodeTreeOptions znodes = new ZnodeTreeOptions();

    @Parameters(index = "0", paramLabel = "PATH", description = "Path of the znode.")
    private String path = "";

    @Option(names = "--all", description = "Deletes the whole subtree recursively and atomically.")
    private boolean all;

    @Option(names = "--yes", description = "Skips the confirmation prompt.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        if (all) {
            confirm(yes, "Delete " + path + " and all its descendants?");
        }
        printResult(client.delete(znodes.znodePath(path) + "&all=" + all), path + " deleted");
        return ExitCode.OK;
    }
}
