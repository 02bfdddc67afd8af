package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;

/// `mainstay cache create`
@Command(
        name = "create",
        description = "Creates a cache entry. Exit code 6 if the key is cached.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay cache create products 4711 lamp --seconds 3600"})
final class CreateCacheEntryCommand extends SetCacheEntryCommand {

    @Override
    @Nullable Object write(AdminClient client, Object body) {
        return client.create(path(), body, description(), "cache update");
    }
}
