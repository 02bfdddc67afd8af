package io.mainstay.registry.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.question.PeerRpc;
import io.mainstay.registry.Samples;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceStatus;
import io.mainstay.registry.api.Lease;
import io.mainstay.registry.command.RegistryCommand.Register;
import io.mainstay.registry.lease.LeaseCounts;
import io.mainstay.registry.lease.LeaseSlot;
import io.mainstay.registry.lease.LeaseTable;
import io.mainstay.registry.state.RegistryMachine;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

class BeatRelayTest {
    private static final long NANOS = 1_000_000L;

    private final LeaseTable table = new LeaseTable(() -> 0);
    private final RegistryMachine machine = new RegistryMachine(table);
    private final BeatRelay relay = new BeatRelay();
    private long offset;

    private LeaseSlot slot(String service, String id) {
        InstanceKey key = Samples.key(service, id);
        machine.apply(
                ++offset,
                0,
                new Register(
                        Samples.registration(key, InstanceStatus.UP, new Lease(1_000, 3_000))));
        machine.publish(offset);
        return Objects.requireNonNull(table.find(key));
    }

    /// Services with an A are judged by node 2, others here.
    private List<LeaseWord> words(long nowMs) {
        return List.copyOf(
                relay.words(
                                nowMs * NANOS,
                                0,
                                LeaseCounts.NONE,
                                List.of(),
                                Set.of(2),
                                key -> key.service().startsWith("A") ? 2 : 1)
                        .values());
    }

    @Test
    void theLastBeatOfEachGoesToWhoJudgesIt() {
        LeaseSlot here = slot("B", "b");
        LeaseSlot there = slot("A", "a");
        for (long at = 10; at <= 30; at += 10) {
            for (LeaseSlot slot : List.of(here, there)) {
                slot.beat(at * NANOS);
                relay.heard(slot);
            }
        }
        LeaseWord word = words(50).getFirst();
        assertThat(word.beats()).hasSize(1);
        assertThat(word.beats().getFirst().key()).isEqualTo(there.key());
        assertThat(word.beats().getFirst().ageMs()).isEqualTo(20);
        assertThat(words(60)).as("one word at a time").isEmpty();
        relay.answered(2, true);
        assertThat(words(70).getFirst().beats()).isEmpty();
    }

    @Test
    void whatWasNotTakenIsToldAgainWithItsAge() {
        LeaseSlot slot = slot("A", "a");
        slot.beat(10 * NANOS);
        relay.heard(slot);
        words(10);
        relay.answered(2, false);
        assertThat(words(700).getFirst().beats().getFirst().ageMs()).isEqualTo(690);
    }

    @Test
    void wordsHaveABoundAndSayWhenMoreIsToCome() {
        int all = BeatRelay.MOST * 2 + 10;
        for (int i = 0; i < all; i++) {
            relay.heard(slot("A", "i" + i));
        }
        // They are long, so there are fewer of them in a word.
        String longId = "x".repeat(1_000);
        for (int i = 0; i < 3_000; i++) {
            relay.heard(slot("A", longId + i));
        }
        Set<InstanceKey> told = new HashSet<>();
        List<Boolean> complete = new ArrayList<>();
        while (told.size() < all + 3_000) {
            LeaseWord word = words(100).getFirst();
            assertThat(word.beats()).isNotEmpty().hasSizeLessThanOrEqualTo(BeatRelay.MOST);
            assertThat(new LeaseWordForm().write(word).remaining()).isLessThan(PeerRpc.MAX_BYTES);
            word.beats().forEach(beat -> told.add(beat.key()));
            complete.add(word.complete());
            relay.answered(2, true);
        }
        assertThat(complete.removeLast()).isTrue();
        assertThat(complete).hasSizeGreaterThan(3).containsOnly(false);
    }
}
