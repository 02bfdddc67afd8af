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
public final class FormerGroups implements StateMigration {

    /// Held the switch of protection.
    private static final int FORMER_SWITCH_GROUP = GroupKind.QUEUES.id(1);

    private final SlotMap slots;
    private final TreeMap<Integer, RegistryMachine> former = new TreeMap<>();

    /// @param slots which group holds a service from now on
    public FormerGroups(SlotMap slots) {
        this.slots = slots;
    }

    private static RegistryMachine unseen() {
        return new RegistryMachine(changes -> {});
    }

    @Override
    public List<StateMachine<?, ?>> sources(GroupInfo group) {
        return group.kind() == GroupKind.QUEUES
                ? List.of(former.computeIfAbsent(group.id(), _ -> unseen()))
                : List.of();
    }

    @Override
    public List<StateMachine<?, ?>> targets(GroupInfo group) {
        RegistryMachine machine = unseen();
        for (RegistryMachine one : former.values()) {
            machine.takeOver(
                    one, name -> slots.groupOf(name.namespace(), name.service()) == group.id());
        }
        RegistryMachine holder = former.get(FORMER_SWITCH_GROUP);
        if (group.id() == RegistryService.SWITCH_GROUP && holder != null) {
            machine.takeOverProtection(holder);
        }
        return List.of(machine);
    }
}
