package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `mainstay filter has`
@Command(
        name = "has",
        description =
                "Checks whether a Bloom filter might contain a key. Exit code 1 if it definitely does not.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay filter has products 4711"})
final class QueryBloomFilterCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the filter.")
    private String name = "";

    @Parameters(index = "1", paramLabel = "KEY", description = "Key to look up.")
    private String key = "";

    @Override
    protected int run(AdminClient client) {
        Object response =
                client.get(
                        "/coordination/filters/%s?key=%s"
                                .formatted(
                                        AdminClient.encodeSegment(name),
                                        AdminClient.encodeSegment(key)));
        boolean mightContain = Boolean.TRUE.equals(CliJson.member(response, "mayHave"));
        printResult(response, mightContain ? "perhaps" : "no");
        return mightContain ? ExitCode.OK : ExitCode.FAILED;
    }
}
