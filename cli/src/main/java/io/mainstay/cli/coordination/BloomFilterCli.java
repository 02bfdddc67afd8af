package io.mainstay.cli.coordination;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Key;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay filter`
@Command(
        name = "filter",
        description =
                "Bloom filters: compact key sets with no false negatives and about one false positive in 100 lookups.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay filter add products 4711 4712",
            "  mainstay filter has products 4713 || echo unknown"
        })
final class BloomFilterCli extends CommandGroup {

    private static final Resource FILTER =
            Resource.keyed(
                            "Bloom filter {name}",
                            "/coordination/filters",
                            Scope.NAMESPACE,
                            new Key("FILTER", "name", "Name of the filter."))
                    .foundInList();

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                FILTER.list(
                        "Lists the Bloom filters with the number of keys added to each.",
                        "filter list",
                        "filter=name",
                        "keys added=added"),
                FILTER.show("Shows one Bloom filter.", "filter show products"),
                Subcommand.of(AddToBloomFilterCommand.class),
                FILTER.immutable(
                        "Not supported: the size (--expected) of a Bloom filter is fixed, and keys cannot be removed. Add keys with 'mainstay filter add', or delete the filter and create it again.",
                        "filter add products 4713"),
                FILTER.withKey(new Key("NAME", "name", "Name of the filter."))
                        .delete("Deletes a Bloom filter.", "filter delete products")
                        .printing("{name} deleted"),
                Subcommand.of(QueryBloomFilterCommand.class));
    }
}
