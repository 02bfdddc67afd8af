package io.mainstay.registry.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.registry.RegistryTestData;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegistryView;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.command.RegistryCommand.Cancel;
import io.mainstay.registry.command.RegistryCommand.Register;
import io.mainstay.registry.state.RegistryMachine;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Tests how long the view of a namespace is retained.
class RegistryViewsTest {

    private static final long WINDOW_MS = 1_000;
    private static final InstanceKey BLUE = new InstanceKey("blue", "ORDER", "one");

    private final RegistryViews views = new RegistryViews(WINDOW_MS);
    private final RegistryMachine machine = new RegistryMachine(views);
    private long offset;

    private void register(InstanceKey key, long timeMs) {
        LeaseTerms lease = new LeaseTerms(1_000, 3_000);
        machine.apply(
                ++offset,
                timeMs,
                new Register(RegistryTestData.registration(key, ServiceInstanceStatus.UP, lease)));
        machine.publish(offset);
    }

    private void cancel(InstanceKey key, long timeMs) {
        machine.apply(++offset, timeMs, new Cancel(key));
        machine.publish(offset);
    }

    @Test
    void emptyNamespaceIsDroppedAndSequenceNeverDecreases() {
        assertThat(views.view("blue").sequence()).isEqualTo(1);
        register(BLUE, 0);
        cancel(BLUE, 10);
        views.prune(WINDOW_MS + 10);
        assertThat(views.isUsed("blue")).as("its end is told to those who read deltas").isTrue();

        long told = views.view("blue").sequence();
        views.prune(WINDOW_MS + 11);
        assertThat(views.isUsed("blue")).isFalse();
        assertThat(views.view("blue").sequence()).isGreaterThan(told);

        told = views.view("blue").sequence();
        register(BLUE, 5_000);
        assertThat(views.view("blue").sequence()).isGreaterThan(told);
        assertThat(views.view("blue").recent()).hasSize(1);
        assertThat(views.namespaces()).containsExactly("blue");
    }

    @Test
    void removedInstancesAreChargedUntilTheyLeaveTheDelta() {
        List<InstanceKey> keys =
                IntStream.range(0, 500)
                        .mapToObj(i -> RegistryTestData.key("S" + i % 3, "i" + i * 7 % 500))
                        .toList();
        keys.forEach(key -> register(key, 0));
        keys.subList(0, 100).forEach(key -> register(key, 0));
        long registeredBytes = machine.heapBytes();
        assertThat(views.removedBytes()).isZero();

        keys.forEach(key -> cancel(key, 10));
        assertThat(machine.heapBytes()).isZero();
        assertThat(views.removedBytes()).isGreaterThan(registeredBytes * 9 / 10);
        assertThat(views.view("default").recent()).hasSize(keys.size());

        // A later change keeps the log in use.
        register(keys.getFirst(), WINDOW_MS + 11);
        views.prune(WINDOW_MS + 11);
        assertThat(views.removedBytes()).isZero();
        assertThat(views.view("default").recent()).hasSize(1);
    }

    @Test
    void namespaceIsRetainedWhileSubscribed() {
        List<RegistryView> seen = new ArrayList<>();
        try (var _ = views.subscribe("blue", seen::add)) {
            views.prune(10_000);
            register(BLUE, 10_000);
            assertThat(seen).hasSize(2);
            assertThat(seen.getLast().services()).containsOnlyKeys("ORDER");
        }
        cancel(BLUE, 10_000);
        views.prune(20_000);
        assertThat(views.isUsed("blue")).isFalse();
    }
}
