package io.mainstay.keyspace.service;

import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.keyspace.placement.GroupUsage;
import io.mainstay.keyspace.state.CommandOutcome;
import io.mainstay.keyspace.state.KeyDirectoryMachine;
import io.mainstay.keyspace.state.KeyspaceMachine;

import java.util.List;
import java.util.function.IntPredicate;

/// The replicated services of the keyspace on one node.
record KeyspaceMachines(
        ReplicatedService<KeyspaceMachine, CommandOutcome> keys,
        ReplicatedService<KeyDirectoryMachine, Boolean> directory) {

    /// @param holdsKeys tests a group id, including that of the home group
    static KeyspaceMachines of(int home, IntPredicate holdsKeys, long maxEffectBytes) {
        return new KeyspaceMachines(
                ReplicatedService.builder(
                                MachineId.KEYSPACE,
                                group -> holdsKeys.test(group.id()),
                                _ -> new KeyspaceMachine(maxEffectBytes))
                        .replies(ReplyCodec.OUTCOME)
                        .query(GroupUsage.QUERY)
                        .build(),
                ReplicatedService.builder(
                                MachineId.KEY_DIRECTORY,
                                group -> group.id() == home,
                                _ -> new KeyDirectoryMachine())
                        .build());
    }

    List<StateMachine<?, ?>> createFor(GroupInfo group) {
        return ReplicatedService.machinesFor(group, List.of(keys, directory));
    }

    void close() {
        keys.close();
        directory.close();
    }
}
