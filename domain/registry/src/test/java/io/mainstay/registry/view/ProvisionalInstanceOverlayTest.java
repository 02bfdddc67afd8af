package io.mainstay.registry.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.registry.RegistryTestData;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.command.RegistryCommand;
import io.mainstay.registry.state.InstanceTransitions;
import io.mainstay.registry.state.RegistryMachine;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.TreeSet;

class ProvisionalInstanceOverlayTest {

    private static final InstanceKey ONE = RegistryTestData.key("ORDERS", "one");
    private static final InstanceKey TWO = RegistryTestData.key("ORDERS", "two");

    private final RegistryViews views = new RegistryViews(180_000);
    private boolean isStillRenewing;
    private final ProvisionalInstanceOverlay provisional =
            new ProvisionalInstanceOverlay(views, this::visibleView, gone -> isStillRenewing);
    private final RegistryMachine machine = new RegistryMachine(provisional);
    private long offset;

    private ServiceInstancesView visibleView(ServiceName name) {
        ServiceInstancesView there = views.view(name.namespace()).service(name.service());
        return there != null
                ? there
                : new ServiceInstancesView(
                        name.namespace(), name.service(), offset, List.of(), Map.of());
    }

    private static InstanceRegistration registration(
            InstanceKey key, ServiceInstanceStatus status, long stamp) {
        return RegistryTestData.registration(key, status, new LeaseTerms(1_000, 3_000), stamp);
    }

    private void commit(RegistryCommand... commands) {
        for (RegistryCommand command : commands) {
            machine.apply(++offset, offset, command);
        }
        machine.publish(offset);
    }

    private void putProvisional(InstanceKey key, ServiceInstanceStatus status, long stamp) {
        provisional.put(
                InstanceTransitions.register(
                        views.instance(key).orElse(null),
                        registration(key, status, stamp),
                        provisional.nextOffset(),
                        offset),
                offset);
    }

    private List<String> visibleInstances() {
        ServiceInstancesView there = views.view("default").service("ORDERS");
        return there == null
                ? List.of()
                : there.instances().stream()
                        .map(each -> each.key().instanceId() + " " + each.status())
                        .toList();
    }

    private Map<ServiceInstanceStatus, Integer> counts() {
        return views.view("default").statusCounts();
    }

    @Test
    void provisionalInstanceIsVisibleBeforeAndAfterCommit() {
        commit(new RegistryCommand.Register(registration(TWO, ServiceInstanceStatus.UP, 1)));
        putProvisional(ONE, ServiceInstanceStatus.UP, 5);
        assertThat(visibleInstances()).containsExactly("one UP", "two UP");
        assertThat(counts()).isEqualTo(Map.of(ServiceInstanceStatus.UP, 2));
        commit(new RegistryCommand.Cancel(TWO));
        assertThat(visibleInstances()).containsExactly("one UP");
        commit(new RegistryCommand.Register(InstanceRegistration.of(provisional.all().getFirst())));
        assertThat(visibleInstances()).containsExactly("one UP");
        assertThat(provisional.all()).isEmpty();
        provisional.remove(ONE, offset);
        commit(new RegistryCommand.Cancel(ONE));
        assertThat(visibleInstances()).isEmpty();
        assertThat(counts()).isEmpty();
    }

    @Test
    void newerProvisionalInstanceHidesOlderCommittedChanges() {
        commit(new RegistryCommand.Register(registration(ONE, ServiceInstanceStatus.STARTING, 1)));
        putProvisional(ONE, ServiceInstanceStatus.UP, 5);
        commit(new RegistryCommand.Register(registration(ONE, ServiceInstanceStatus.DOWN, 3)));
        assertThat(visibleInstances()).containsExactly("one UP");
        commit(new RegistryCommand.Register(registration(ONE, ServiceInstanceStatus.DOWN, 9)));
        assertThat(visibleInstances()).containsExactly("one DOWN");
        assertThat(counts()).isEqualTo(Map.of(ServiceInstanceStatus.DOWN, 1));
    }

    @Test
    void removedProvisionalInstanceRevertsToCommittedState() {
        commit(new RegistryCommand.Register(registration(ONE, ServiceInstanceStatus.STARTING, 1)));
        putProvisional(ONE, ServiceInstanceStatus.UP, 5);
        putProvisional(TWO, ServiceInstanceStatus.UP, 5);
        provisional.remove(ONE, offset);
        provisional.remove(TWO, offset);
        assertThat(visibleInstances()).containsExactly("one STARTING");
        assertThat(provisional.committedView(ServiceName.of(ONE))).isNull();
    }

    @Test
    void renewingInstanceSurvivesCommittedRemoval() {
        commit(
                new RegistryCommand.Register(registration(ONE, ServiceInstanceStatus.UP, 1)),
                new RegistryCommand.Register(registration(TWO, ServiceInstanceStatus.UP, 1)));
        isStillRenewing = true;
        commit(new RegistryCommand.Cancel(ONE), new RegistryCommand.Cancel(TWO));
        assertThat(visibleInstances()).containsExactly("one UP", "two UP");
        assertThat(provisional.committedView(ServiceName.of(ONE)))
                .satisfies(view -> assertThat(view.instances()).isEmpty());
        for (RegisteredInstance instance : provisional.all()) {
            commit(new RegistryCommand.Register(InstanceRegistration.of(instance)));
        }
        assertThat(visibleInstances()).containsExactly("one UP", "two UP");
        assertThat(provisional.all()).isEmpty();
        assertThat(new TreeSet<>(counts().values())).containsExactly(2);
    }
}
