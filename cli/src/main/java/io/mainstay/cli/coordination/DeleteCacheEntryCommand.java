package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `mainstay cache delete`
@Command(
        name = "delete",
        description =
                "Invalidates a cache entry. The result of a load in progress is not cached either.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay cache delete products 4711"})
final class DeleteCacheEntryCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "CACHE", description = "Name of the cache.")
    private String cache = "";

    @Parameters(index = "1", paramLabel = "KEY", description = "Key of the entry.")
    private String key = "";

    @Override
    protected int run(AdminClient client) {
        printResult(client.delete(GetCacheEntryCommand.path(cache, key)), key + " deleted");
        return ExitCode.OK;
    }
}
