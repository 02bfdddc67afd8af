package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.Map;

/// `mainstay znode set`
@Command(
        name = "set",
        description =
                "Sets the data of a znode, and creates the znode if it does not exist. Without TEXT, clears the data.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay znode set /config/shop 'tax=19' --parents",
            "  mainstay znode set /config/shop 'tax=20' --version 0    only if its version is still 0"
        })
final class SetZnodeCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Mixin private ZnodeTreeOptions znodes = new ZnodeTreeOptions();

    @Parameters(index = "0", paramLabel = "PATH", description = "Path of the znode.")
    private String path = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "TEXT",
            description = "Data of the znode.")
    private String text = "";

    @Option(names = "--parents", description = "Creates missing parent znodes.")
    private boolean parents;

    @Option(names = "--version", paramLabel = "N", description = "Expected version (default: any).")
    private int version = -1;

    @Override
    protected int run(AdminClient client) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("text", text);
        body.put("parents", parents);
        body.put("version", version);
        printResult(client.put(znodes.znodePath(path), body), path + " is set");
        return ExitCode.OK;
    }
}
