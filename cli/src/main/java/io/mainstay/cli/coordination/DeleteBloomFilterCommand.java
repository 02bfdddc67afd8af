package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `mainstay filter delete`
@Command(
        name = "delete",
        description = "Deletes a Bloom filter.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay filter delete products"})
final class DeleteBloomFilterCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the filter.")
    private String name = "";

    @Override
    protected int run(AdminClient client) {
        printResult(
                client.delete("/coordination/filters/" + AdminClient.encodeSegment(name)),
                name + " deleted");
        return ExitCode.OK;
    }
}
