package io.mainstay.cli.coordination;

import io.mainstay.cli.ImmutableUpdateCommand;

import picocli.CommandLine.Command;

/// `mainstay filter update`
@Command(
        name = "update",
        description =
                "Not supported: the size (--expected) of a Bloom filter is fixed, and keys cannot be removed. Add keys with 'mainstay filter add', or delete the filter and create it again.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay filter add products 4713"})
final class UpdateBloomFilterCommand extends ImmutableUpdateCommand {}
