package io.mainstay.keyspace.placement;

import io.mainstay.kernel.domain.RecoveryCheck;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.keyspace.api.SlotSet;
import io.mainstay.keyspace.state.KeyspaceMachine;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Finds the hash slots that no surviving raft group claims.
public final class KeyRecoveryCheck implements RecoveryCheck {
    private static final long MAX_EFFECT_BYTES = 1 << 20;

    /// By namespace. One that the home group does not list has never left it.
    private final Map<String, SlotSet> moved = new TreeMap<>();

    private final Map<String, SlotSet> inShards = new TreeMap<>();

    @Override
    public GroupKind shardKind() {
        return GroupKind.KEYS;
    }

    @Override
    public void inspect(GroupInfo group, StoredReplica replica) throws IOException {
        boolean isShard = group.kind() == GroupKind.KEYS;
        if (!isShard && group.kind() != GroupKind.KEYSPACE) {
            return;
        }
        KeyspaceMachine machine = new KeyspaceMachine(MAX_EFFECT_BYTES);
        replica.replayInto(machine);
        machine.view()
                .claims()
                .forEach(
                        (namespace, claim) -> {
                            if (isShard) {
                                inShards.merge(namespace, claim.slots(), SlotSet::plus);
                            } else {
                                moved.put(namespace, SlotSet.ALL.minus(claim.slots()));
                            }
                        });
    }

    @Override
    public List<String> losses() {
        List<String> losses = new ArrayList<>();
        moved.forEach(
                (namespace, slots) -> {
                    SlotSet lost = slots.minus(inShards.getOrDefault(namespace, SlotSet.EMPTY));
                    if (!lost.isEmpty()) {
                        losses.add(
                                "the Redis keys of namespace '%s' in the hash slots %s"
                                        .formatted(namespace, lost));
                    }
                });
        return losses;
    }
}
