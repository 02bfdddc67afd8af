package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `mainstay cache delete`
@Command(
        name = "delete",
        description =
                "Forgets a text that is no longer right. Who makes it at this moment does not keep it either.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay cache delete products 4711"})
final class DeleteCacheEntryCommand extends AdminCommand {

    @Parameters(index = "0", paramLabel = "CACHE", description = "Its name.")
    private String cache = "";

    @Parameters(index = "1", paramLabel = "KEY", description = "Which text.")
    private String key = "";

    @Override
    protected int run(AdminClient client) {
        printResult(client.delete(GetCacheEntryCommand.path(cache, key)), key + " is forgotten");
        return ExitCode.OK;
    }
}
