package io.mainstay.registry.service;

import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.StateMigration;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.registry.state.RegistryMachine;

import java.util.List;
import java.util.TreeMap;

/// Brings the registry out of the groups with queues, where the first releases kept it.
public final class LegacyRegistryMigration implements StateMigration {

    /// Held the switch of protection.
    private static final int LEGACY_PROTECTION_GROUP = GroupKind.QUEUES.id(1);

    private final SlotMap slots;
    private final TreeMap<Integer, RegistryMachine> legacyMachines = new TreeMap<>();

    /// @param slots which group holds a service from now on
    public LegacyRegistryMigration(SlotMap slots) {
        this.slots = slots;
    }

    private static RegistryMachine newDetachedMachine() {
        return new RegistryMachine(changes -> {});
    }

    @Override
    public List<StateMachine<?, ?>> sources(GroupInfo group) {
        return group.kind() == GroupKind.QUEUES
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
