package io.mainstay.coordination.service;

import io.mainstay.common.NamespaceName;
import io.mainstay.common.NamespaceQuota;
import io.mainstay.coordination.command.CoordinationCommand;

/// Addresses commands to a namespace, with the quota that applies to them.
record NamespaceCommands(
        String namespace, NamespaceQuota znodes, NamespaceQuota locks, NamespaceQuota counters) {

    static NamespaceCommands inDefault(NamespaceQuota.Lookup quotas) {
        return new NamespaceCommands(
                NamespaceName.DEFAULT,
                quotas.of("znodes"),
                quotas.of("locks"),
                quotas.of("counters"));
    }

    NamespaceCommands in(String other) {
        return new NamespaceCommands(other, znodes, locks, counters);
    }

    /// Leaves a command in `default` without a quota unchanged.
    CoordinationCommand wrap(CoordinationCommand command) {
        long quota =
                switch (command) {
                    case CoordinationCommand.Write _, CoordinationCommand.Import _ ->
                            znodes.limit(namespace);
                    case CoordinationCommand.Acquire _ -> locks.limit(namespace);
                    case CoordinationCommand.AddToCounter _ -> counters.limit(namespace);
                    default -> NamespaceQuota.UNLIMITED;
                };
        return quota == NamespaceQuota.UNLIMITED && namespace.equals(NamespaceName.DEFAULT)
                ? command
                : new CoordinationCommand.InNamespace(command, namespace, quota);
    }
}
