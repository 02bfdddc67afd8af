package io.mainstay.registry.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.domain.RecoveryCheck;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.registry.command.RegistryCommand;
import io.mainstay.registry.state.RegistryMachine;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.Set;

class RegistryRecoveryCheckTest {
    private static final Set<Integer> SLOTS = Set.of(3, 4);
    private static final List<RegistryCommand> AT_SOURCE =
            List.of(
                    new RegistryCommand.FreezeSlots(1, SLOTS),
                    new RegistryCommand.SettleSlots(1, false));
    private static final List<RegistryCommand> AT_TARGET =
            List.of(
                    new RegistryCommand.ImportSlots(1, SLOTS, 1, List.of()),
                    new RegistryCommand.SettleSlots(1, true));

    private static List<String> lossesAfter(int sourceSteps, int targetSteps) throws IOException {
        RegistryRecoveryCheck check = new RegistryRecoveryCheck();
        check.inspect(
                GroupInfo.of(GroupKind.SERVICES.id(1)), replica(AT_SOURCE.subList(0, sourceSteps)));
        check.inspect(
                GroupInfo.of(GroupKind.REGISTRY.id(1)), replica(AT_TARGET.subList(0, targetSteps)));
        return check.losses();
    }

    private static RecoveryCheck.StoredReplica replica(List<RegistryCommand> log) {
        return machine ->
                log.forEach(
                        command ->
                                ((RegistryMachine) machine)
                                        .apply(log.indexOf(command), 1, command));
    }

    @Test
    void reportsSlotsThatTheSourceHasDeletedAndTheTargetLacks() throws IOException {
        assertThat(lossesAfter(1, 0)).isEmpty();
        assertThat(lossesAfter(2, 2)).isEmpty();
        assertThat(lossesAfter(2, 0))
                .containsExactly("the services in 2 of the registry's 256 slots");
        assertThat(lossesAfter(2, 1)).hasSize(1);
    }
}
