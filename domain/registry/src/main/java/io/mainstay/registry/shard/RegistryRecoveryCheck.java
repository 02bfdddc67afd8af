package io.mainstay.registry.shard;

import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.domain.RecoveryCheck;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.registry.state.RegistryMachine;
import io.mainstay.registry.state.SlotOwnership;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Finds the registry slots that have left their services group, and are in no surviving shard.
public final class RegistryRecoveryCheck implements RecoveryCheck {
    private final Set<Integer> moved = new HashSet<>();
    private final Set<Integer> inShards = new HashSet<>();

    @Override
    public GroupKind shardKind() {
        return GroupKind.REGISTRY;
    }

    @Override
    public void inspect(GroupInfo group, StoredReplica replica) throws IOException {
        boolean isShard = group.kind() == GroupKind.REGISTRY;
        if (!isShard && group.kind() != GroupKind.SERVICES) {
            return;
        }
        RegistryMachine machine =
                new RegistryMachine(_ -> {}, isShard ? SlotOwnership.NONE : SlotOwnership.ALL);
        replica.replayInto(machine);
        SlotOwnership ownership = machine.slots().ownership();
        Set<Integer> held = new HashSet<>(ownership.writable());
        // An import that is not settled may still be undone.
        if (ownership.phase() == SlotOwnership.Phase.EXPORTING) {
            held.addAll(ownership.moving());
        }
        if (isShard) {
            inShards.addAll(held);
        } else {
            SlotOwnership.ALL.writable().stream()
                    .filter(slot -> !held.contains(slot))
                    .forEach(moved::add);
        }
    }

    @Override
    public List<String> losses() {
        long lost = moved.stream().filter(slot -> !inShards.contains(slot)).count();
        return lost == 0
                ? List.of()
                : List.of(
                        "the services in %d of the registry's %d slots"
                                .formatted(lost, SlotMap.SLOTS));
    }
}
