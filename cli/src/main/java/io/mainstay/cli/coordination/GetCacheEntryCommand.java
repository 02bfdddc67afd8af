package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `mainstay cache get`
@Command(
        name = "show",
        aliases = "get",
        description = "Prints a cached value. Exit code 5 on a cache miss.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay cache get products 4711"})
final class GetCacheEntryCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "CACHE", description = "Name of the cache.")
    private String cache = "";

    @Parameters(index = "1", paramLabel = "KEY", description = "Key of the entry.")
    private String key = "";

    static String path(String cache, String key) {
        return "/coordination/caches/%s/%s"
                .formatted(AdminClient.encodeSegment(cache), AdminClient.encodeSegment(key));
    }

    @Override
    protected int run(AdminClient client) {
        Object response = client.get(path(cache, key));
        Object text = CliJson.member(response, "value");
        printResult(response, text == null ? "(cached as absent)" : text.toString());
        return ExitCode.OK;
    }
}
