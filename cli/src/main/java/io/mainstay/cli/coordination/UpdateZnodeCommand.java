package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.Map;

/// `mainstay znode update`
@Command(
        name = "update",
        description = "Replaces the data of a znode. Exit code 5 if it does not exist.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay znode update /config/shop 'tax=20' --version 0"})
final class UpdateZnodeCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Mixin private ZnodeTreeOptions znodes = new ZnodeTreeOptions();

    @Parameters(index = "0", paramLabel = "PATH", description = "Path of the znode.")
    private String path = "";

    @Parameters(index = "1", paramLabel = "TEXT", description = "New data; '' clears it.")
    private String text = "";

    @Option(names = "--version", paramLabel = "N", description = "Expected version (default: any).")
    private int version = -1;

    @Override
    protected int run(AdminClient client) {
        String resource = znodes.znodePath(path);
        // Check that the znode exists: the PUT alone would create it.
        client.get(resource + "&limit=1");
        printResult(
                client.put(resource, Map.of("text", text, "version", version)), path + " updated");
        return ExitCode.OK;
    }
}
