package io.mainstay.registry.service;

import static io.mainstay.registry.service.SimulatedRegistryNode.MS;

import io.mainstay.common.Result;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.push.InstanceSelector;
import io.mainstay.registry.push.PushSubscriber;
import io.mainstay.registry.push.ServiceDelta;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The clients of one service, each on its own node, and their invariants.
///
/// | instance | must |
/// |---|---|
/// | `live` sends heartbeats | never be evicted, and never leave a subscriber's list |
/// | `dead` sends none | be evicted in the end |
/// | persistent ones, added and cancelled in turn | be as acknowledged in every linearizable read |
final class SimulatedService {
    private static final LeaseTerms LEASE = new LeaseTerms(1_000, 10_000);

    private final ServiceName name;
    private final Supplier<SimulatedRegistryNode> anyNode;
    private final Consumer<String> violations;
    private final Set<String> present = new TreeSet<>();
    private final Set<String> absent = new TreeSet<>();
    private final Set<String> pushed = new TreeSet<>();
    private Set<String> lastRead = Set.of();
    private SimulatedRegistryNode owner;
    private SimulatedRegistryNode subscriber;
    private long pushedRevision;
    private boolean hasSettings;
    private int steps;
    int writes;
    int reads;

    SimulatedService(
            ServiceName name,
            Supplier<SimulatedRegistryNode> anyNode,
            Consumer<String> violations) {
        this.name = name;
        this.anyNode = anyNode;
        this.violations = violations;
    }

    /// Call it every second, while some node serves.
    void step(boolean isWriting) {
        if (owner == null || !owner.isServing()) {
            owner = anyNode.get();
        }
        on(owner, this::heartbeat);
        if (subscriber == null || !subscriber.isServing()) {
            subscriber = anyNode.get();
            on(subscriber, this::subscribe);
        }
        if (isWriting) {
            on(anyNode.get(), this::write);
        }
        on(anyNode.get(), this::read);
    }

    private static void on(SimulatedRegistryNode node, Consumer<SimulatedRegistryNode> action) {
        node.host.schedule(node.host.random().nextLong(200 * MS), () -> action.accept(node));
    }

    private void require(boolean holds, String message, Object... arguments) {
        if (!holds) {
            violations.accept(name + ": " + message.formatted(arguments));
        }
    }

    private InstanceKey key(String id) {
        return new InstanceKey(name.namespace(), name.service(), id);
    }

    private InstanceRegistration registration(String id, LeaseTerms lease) {
        var port = new RegisteredInstance.Endpoint(80, true);
        return new InstanceRegistration(
                key(id),
                id,
                "",
                "",
                port,
                port,
                "",
                "",
                "",
                100,
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                ServiceInstanceStatus.UP,
                null,
                lease,
                0);
    }

    private void heartbeat(SimulatedRegistryNode node) {
        if (present.contains("live")) {
            node.registry.load(ReadScope.of(key("live")), _ -> node.registry.renew(key("live"), 0));
        } else {
            node.registry.register(
                    registration("live", LEASE), acknowledged(() -> present.add("live")));
        }
    }

    /// Another node reads at once, which finds a stale one.
    private Consumer<Result<Long>> acknowledged(Runnable record) {
        return result -> {
            if (result.isApplied()) {
                writes++;
                record.run();
                SimulatedRegistryNode reader = anyNode.get();
                reader.host.schedule(0, () -> read(reader));
            }
        };
    }

    private void write(SimulatedRegistryNode node) {
        String id = "p" + ++steps;
        List<String> removable = present.stream().filter(each -> each.startsWith("p")).toList();
        if (!hasSettings) {
            node.registry.putSettings(
                    name, new TreeMap<>(Map.of("k", "v")), acknowledged(() -> hasSettings = true));
            node.registry.register(registration("dead", LEASE), _ -> {});
        } else if (removable.size() < 3) {
            node.registry.register(
                    registration(id, LeaseTerms.PERSISTENT), acknowledged(() -> present.add(id)));
        } else {
            present.remove(removable.getFirst());
            node.registry.cancel(
                    key(removable.getFirst()),
                    acknowledged(() -> absent.add(removable.getFirst())));
        }
    }

    private void read(SimulatedRegistryNode node) {
        Set<String> expected = new TreeSet<>(present);
        Set<String> forbidden = Set.copyOf(absent);
        boolean expectsSettings = hasSettings;
        ReadScope scope =
                node.host.random().nextInt(100) == 0
                        ? ReadScope.ofNamespace(name.namespace())
                        : ReadScope.of(name);
        node.barrier.await(
                scope,
                Duration.ZERO,
                result -> {
                    if (!result.isApplied()) {
                        return;
                    }
                    reads++;
                    ServiceInstancesView view =
                            node.registry.view(name.namespace()).service(name.service());
                    lastRead =
                            view == null
                                    ? Set.of()
                                    : view.instances().stream()
                                            .map(each -> each.key().instanceId())
                                            .collect(Collectors.toSet());
                    expected.retainAll(present);
                    require(
                            lastRead.containsAll(expected)
                                    && Collections.disjoint(lastRead, forbidden),
                            "node %d has %s, but %s are acknowledged",
                            node.host.node(),
                            lastRead,
                            expected);
                    require(
                            !expectsSettings || !node.registry.settings(name).isEmpty(),
                            "node %d lacks the settings",
                            node.host.node());
                });
    }

    private void subscribe(SimulatedRegistryNode node) {
        node.registry
                .pushEngine()
                .subscribe(
                        name.namespace(),
                        name.service(),
                        InstanceSelector.ALL,
                        pushedRevision,
                        "simulated",
                        new PushSubscriber() {
                            @Override
                            public boolean isReady() {
                                return true;
                            }

                            @Override
                            public int push(ServiceDelta delta) {
                                onPush(delta);
                                return 0;
                            }
                        });
    }

    private void onPush(ServiceDelta delta) {
        boolean hadLive = pushed.contains("live");
        if (delta.full()) {
            pushed.clear();
        }
        delta.put().forEach(each -> pushed.add(each.key().instanceId()));
        delta.removed().forEach(pushed::remove);
        require(!hadLive || pushed.contains("live"), "the subscriber has lost the live instance");
        pushedRevision = delta.toRevision();
    }

    /// Whether the subscriber and the directories of these nodes agree with the last read.
    boolean hasConverged(List<SimulatedRegistryNode> nodes) {
        return lastRead.contains("live")
                && !lastRead.contains("dead")
                && lastRead.equals(pushed)
                && nodes.stream()
                        .allMatch(
                                node ->
                                        node.registry
                                                                .directory(name.namespace())
                                                                .service(name.service())
                                                        instanceof ServiceInstancesView view
                                                && view.count() == lastRead.size());
    }

    @Override
    public String toString() {
        return "%s: read %s, pushed %s".formatted(name, lastRead, pushed);
    }
}
