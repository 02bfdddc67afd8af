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

/// `mainstay znode create`
@Command(
        name = "create",
        description = "Creates a persistent znode. Exit code 6 if it exists.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay znode create /config/shop 'tax=19' --parents"})
final class CreateZnodeCommand extends AdminCommand {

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

    @Override
    protected int run(AdminClient client) {
        printResult(
                client.create(znodes.znodePath(path), Map.of("text", text, "parents", parents)),
                path + " created");
        return ExitCode.OK;
    }
}
