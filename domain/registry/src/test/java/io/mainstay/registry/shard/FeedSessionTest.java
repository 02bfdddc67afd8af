package io.mainstay.registry.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.registry.RegistryTestData;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.command.RegistryCommand;
import io.mainstay.registry.shard.FeedProtocol.FeedPage;
import io.mainstay.registry.shard.FeedProtocol.Pull;
import io.mainstay.registry.shard.FeedProtocol.SlotWatches;
import io.mainstay.registry.state.RegistryMachine;
import io.mainstay.registry.state.SlotOwnership;
import io.mainstay.registry.view.RegistryViews;

import org.junit.jupiter.api.Test;

import java.util.List;

class FeedSessionTest {
    private static final ServiceName NAME = new ServiceName("default", "ORDERS");
    private static final int SLOT = SlotOwnership.slotOf(NAME);

    private final RegistryMachine machine = new RegistryMachine(_ -> {});
    private final FeedSession session = new FeedSession(7, new RegistryViews(1_000));
    private long offset;

    private void register(String id) {
        var registration = RegistryTestData.registration(NAME.service(), id, "a", "1");
        machine.apply(++offset, 1, new RegistryCommand.Register(registration));
        session.onChange(SLOT, NAME, registration.key());
    }

    private FeedPage pull(long sequence) {
        List<ReadScope> added = sequence == 0 ? List.of(ReadScope.of(NAME)) : List.of();
        return session.pull(
                new Pull(
                        1,
                        7,
                        sequence,
                        false,
                        List.of(new SlotWatches(SLOT, sequence == 0, added, List.of()))),
                machine);
    }

    private List<String> pullIds(long sequence) {
        return pull(sequence).updates().stream()
                .flatMap(update -> update.put().stream())
                .map(instance -> instance.key().instanceId())
                .toList();
    }

    @Test
    void repeatedAndDelayedRequestsConsumeNoChanges() {
        register("a");
        assertThat(pullIds(0)).containsExactly("a");
        register("b");
        assertThat(pullIds(1)).containsExactly("b");
        register("c");
        assertThat(pullIds(1)).containsExactly("b");
        assertThat(pullIds(2)).containsExactly("c");
        register("d");
        assertThat(pull(1)).isEqualTo(FeedPage.NO_SESSION);
        assertThat(pullIds(3)).containsExactly("d");
    }
}
