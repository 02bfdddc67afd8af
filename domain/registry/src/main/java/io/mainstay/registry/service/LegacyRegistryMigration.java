package io.mainstay.registry.service;

import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.StateMigration;
import io.mainstay.registry.state.RegistryMachine;

import java.util.List;
import java.util.TreeMap;

/// Moves the registry's state out of the data raft groups, where early releases stored it.
public final class LegacyRegistryMigration implements StateMigration {

    /// The raft group that stored the protection switch.
    private static final int LEGACY_PROTECTION_GROUP = GroupKind.DATA.id(1);

    private final SlotMap slots;
    private final TreeMap<Integer, RegistryMachine> legacyMachines = new TreeMap<>();

    /// @param slots maps each service to its new raft group
    public LegacyRegistryMigration(SlotMap slots) {
        this.slots = slots;
    }

    private static RegistryMachine newDetachedMachine() {
        return new RegistryMachine(changes -> {});
    }

    @Override
    public List<StateMachine<?, ?>> sources(GroupInfo group) {
        return group.kind() == GroupKind.DATA
                ? List.of(legacyMachines.computeIfAbsent(group.id(), _ -> newDetachedMachine()))
                : List.of();
    }

    @Override
    public List<StateMachine<?, ?>> targets(GroupInfo group) {
        RegistryMachine machine = newDetachedMachine();
        for (RegistryMachine legacy : legacyMachines.values()) {
            machine.importServices(
                    legacy, name -> slots.groupOf(name.namespace(), name.service()) == group.id());
        }
        RegistryMachine protectionMachine = legacyMachines.get(LEGACY_PROTECTION_GROUP);
        if (group.id() == RegistryService.PROTECTION_GROUP && protectionMachine != null) {
            machine.importProtection(protectionMachine);
        }
        return List.of(machine);
    }
}
