package io.mainstay.cli.coordination;

import io.mainstay.cli.CommandTree;

/// Registers the coordination commands on the root command.
public final class CoordinationCommands {

    private CoordinationCommands() {}

    public static CommandTree addTo(CommandTree tree) {
        return tree.add("znode", ZnodeCli::new)
                .add("lock", RunWithLockCommand::new)
                .add("elect", RunAsLeaderCommand::new)
                .add("semaphore", RunWithSemaphoreCommand::new)
                .add("locks", ListLocksCommand::new)
                .add("counter", SharedCounterCommand::new)
                .add("filter", BloomFilterCli::new)
                .add("cache", CacheCli::new)
                .add("ids", GenerateIdsCommand::new);
    }
}
