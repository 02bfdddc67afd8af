package io.mainstay.keyspace.rules;

import io.mainstay.keyspace.api.CommandFlag;
import io.mainstay.keyspace.api.CommandSpec;
import io.mainstay.keyspace.api.HashSlots;
import io.mainstay.keyspace.api.KeyPositions;

/// Keeps a request in a split namespace from using keys that may be in another raft group.
final class SlotGuard {
    private SlotGuard() {}

    static void requireKeyIn(int slot, byte[] key) {
        if (slot != HashSlots.ANY && HashSlots.of(key) != slot) {
            throw new CommandException(
                    "CROSSSLOT in a split namespace, a script or a SORT pattern may use only keys in the hash slot of the command's keys");
        }
    }

    static void requireCommandIn(int slot, CommandSpec spec, byte[][] args) {
        if (slot == HashSlots.ANY) {
            return;
        }
        boolean changesScripts = spec.family().equals("scripting") && !spec.isRead();
        if (spec.keys().equals(KeyPositions.NONE)
                && (spec.has(CommandFlag.ALL_KEYS) || changesScripts)) {
            throw CommandException.of(
                    "'%s' spans hash slots, and cannot run atomically in a split namespace"
                            .formatted(spec.name()));
        }
        spec.keys().keysOf(args).forEach(key -> requireKeyIn(slot, key));
    }
}
