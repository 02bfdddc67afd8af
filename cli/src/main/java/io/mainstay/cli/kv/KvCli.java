package io.mainstay.cli.kv;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.CommandSubject;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.FieldOption;
import io.mainstay.cli.resource.Resource;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay kv`
@Command(
        name = "kv",
        description = "Manages and imports the keys of etcd and Consul.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay kv list --store consul --prefix config/"})
public final class KvCli extends CommandGroup {
    static final FieldOption STORE =
            FieldOption.required("--store", "STORE", "store", String.class, "etcd or consul.");
    private static final List<FieldOption> VALUE =
            List.of(FieldOption.parameter("VALUE", "value", String.class, "The value, as text."));
    private static final Resource KEYS =
            Resource.keyed(
                    "key {key}",
                    "/kv/keys",
                    Resource.Scope.NAMESPACE,
                    new Resource.Key("KEY", "key", "The key, in which \\xNN stands for one byte."));

    @Override
    protected CommandSubject subject() {
        return CommandSubject.COORDINATION;
    }

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                KEYS.list(
                                "Lists keys in byte order.",
                                "kv list --store etcd --prefix /service/",
                                "key",
                                "bytes",
                                "revision=modRevision",
                                "lease")
                        .followingCursors()
                        .query(STORE)
                        .query(
                                FieldOption.optional(
                                        "--prefix",
                                        "PREFIX",
                                        "prefix",
                                        String.class,
                                        "Only keys that start with this.")),
                KEYS.show("Shows a key and its value.", "kv show --store etcd /service/db/leader")
                        .omitting("truncated")
                        .query(STORE),
                KEYS.create(
                                "Creates a key.",
                                "kv create --store consul config/shop/currency EUR",
                                VALUE)
                        .query(STORE),
                KEYS.putIfPresent(
                                "Replaces a key's value, and keeps its lease.",
                                "kv update --store consul config/shop/currency USD",
                                VALUE)
                        .query(STORE),
                KEYS.delete("Deletes a key.", "kv delete --store consul config/shop/currency")
                        .query(STORE),
                Subcommand.of(KvLeaseCli.class),
                Subcommand.of(CopyKeysCommand.class),
                Subcommand.of(ImportEtcdCommand.class),
                Subcommand.of(ImportConsulCommand.class));
    }
}
