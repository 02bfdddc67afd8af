package io.mainstay.registry.service;

import io.mainstay.common.Check;
import io.mainstay.kernel.question.PeerRpc;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.ChangeOutcome;
import io.mainstay.registry.api.Holder;
import io.mainstay.registry.api.Instance;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.Origin;
import io.mainstay.registry.api.ProtectionView;
import io.mainstay.registry.command.RegistryCommand.Evict;
import io.mainstay.registry.lease.LeaseDecider;
import io.mainstay.registry.lease.LeaseReport;
import io.mainstay.registry.lease.LeaseSlot;
import io.mainstay.registry.lease.LeaseTable;
import io.mainstay.registry.lease.LeaseTable.ServiceLeases;
import io.mainstay.registry.lease.OtherNodes;
import io.mainstay.registry.lease.Probe;
import io.mainstay.registry.lease.ProtectionConfig;
import io.mainstay.registry.lease.SessionEnds;
import io.mainstay.registry.state.ServiceName;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/// Runs the [LeaseDecider] on the ticker's thread: hands it the leases of the groups that are led here, proposes its evictions, asks
/// its probes. What other threads have to tell it waits in a queue until the next tick.
final class Leases {
    private static final Logger LOG = LoggerFactory.getLogger(Leases.class);

    /// Services with held evictions that other nodes are told of.
    private static final int MOST_TOLD = 100;

    private final Clock clock;
    private final LeaseTable table;
    private final ToIntFunction<ServiceName> groupOf;
    private final LeaseDecider decider;
    private final LeaseReport report = new LeaseReport();
    private final Probe probe;
    private final Function<InstanceKey, Optional<Instance>> instances;
    private final BiConsumer<Evict, Consumer<ChangeOutcome>> evict;
    private final ConcurrentHashMap<Integer, Boolean> led = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<Runnable> events = new ConcurrentLinkedQueue<>();
    private final SessionEnds ends;
    private volatile ProtectionView protection;
    private volatile @Nullable LeaseTalk talk;

    Leases(
            Clock clock,
            LeaseTable table,
            ToIntFunction<ServiceName> groupOf,
            ProtectionConfig config,
            Probe probe,
            Function<InstanceKey, Optional<Instance>> instances,
            BiConsumer<Evict, Consumer<ChangeOutcome>> evict) {
        this.clock = clock;
        this.table = table;
        this.groupOf = groupOf;
        this.decider = new LeaseDecider(config);
        this.ends = new SessionEnds(decider.nodes());
        this.probe = probe;
        this.instances = instances;
        this.evict = evict;
        this.protection =
                new ProtectionView(
                        config.enabled(),
                        new ProtectionView.Scope("", "*", false, 0, 0, 0, ""),
                        List.of());
    }

    /// From here on other nodes are told and heard.
    ///
    /// @param leaders see [LeaseTalk]
    void start(PeerRpc questions, Supplier<Map<Integer, Integer>> leaders) {
        report.nameNodesBy(questions.transport()::displayName);
        talk =
                new LeaseTalk(
                        clock,
                        questions,
                        groupOf,
                        leaders,
                        table,
                        decider.nodes(),
                        this::sessionEnded,
                        events::add);
    }

    /// A beat or a registration came to this node.
    void heard(LeaseSlot slot, Origin origin) {
        LeaseTalk others = talk;
        slot.heardFrom(origin, others == null ? 0 : others.self(), clock.nanoTime());
        if (others != null) {
            others.heard(slot);
        }
    }

    /// Ends an instance whose session ended, unless somebody else holds its lease by now, or it was registered anew after the offset `registration`. Who leads its
    /// raft group decides, in a cluster when the others have told what they heard before.
    ///
    /// @param session as [Holder] names it
    void sessionEnded(InstanceKey key, long registration, Holder session) {
        LeaseTalk others = talk;
        int self = others == null ? 0 : others.self();
        boolean isOurs = session.node() == 0;
        SessionEnds.End end =
                new SessionEnds.End(
                        key, registration, isOurs ? new Holder(self, session.session()) : session);
        if (others == null || others.isAlone()) {
            evictEnded(end);
        } else if (isOurs && mayBeStale(key)) {
            LOG.debug("The session of {} ended just after a silence; its lease decides", key);
        } else if (leads(ServiceName.of(key))) {
            events.add(() -> ends.add(end));
        } else if (isOurs) {
            others.ended(key, registration, session.session());
        }
    }

    /// Then its client may have gone to a node that is not heard at the moment.
    private boolean mayBeStale(InstanceKey key) {
        LeaseSlot slot = table.find(key);
        return slot != null && slot.mayBeStale();
    }

    private void evictEnded(SessionEnds.End end) {
        LeaseSlot slot = table.find(end.key());
        if (slot != null && slot.endsWith(end.session(), clock.nanoTime())) {
            evict.accept(
                    new Evict(end.key(), end.registration()),
                    outcome -> {
                        // Refused or unknown: its lease ends by itself.
                    });
        }
    }

    ProtectionView protection() {
        return protection;
    }

    boolean leads(ServiceName name) {
        return led.containsKey(groupOf.applyAsInt(name));
    }

    void gained(int group) {
        long now = clock.nanoTime();
        for (ServiceLeases service : table.services()) {
            if (groupOf.applyAsInt(service.name()) == group) {
                service.byInstanceId().values().forEach(slot -> slot.grace(now));
            }
        }
        led.put(group, true);
        LeaseTalk others = talk;
        if (others != null && !others.isAlone()) {
            // Its former leader may be gone, and those who beat there back off.
            events.add(() -> graceFor(group));
        }
    }

    private void graceFor(int group) {
        long now = clock.nanoTime();
        for (ServiceLeases service : table.services()) {
            if (groupOf.applyAsInt(service.name()) == group) {
                service.byInstanceId()
                        .values()
                        .forEach(slot -> slot.graceAfter(OtherNodes.GONE_MS * 1_000_000, now));
            }
        }
    }

    void lost(int group) {
        led.remove(group);
    }

    /// Nobody could beat for `awayNanos`: everybody gets a whole lease from now, and credit for the time away.
    void graceForAll(long awayNanos) {
        events.add(
                () -> {
                    long now = clock.nanoTime();
                    for (ServiceLeases service : table.services()) {
                        service.byInstanceId()
                                .values()
                                .forEach(slot -> slot.graceAfter(awayNanos, now));
                    }
                });
    }

    /// `done` is told on the ticker's thread.
    void release(ServiceName name, Runnable done) {
        events.add(
                () -> {
                    for (ServiceLeases service : table.services()) {
                        if (service.name().equals(name)) {
                            decider.release(service, clock.nanoTime());
                        }
                    }
                    done.run();
                });
    }

    void tick(boolean protectionEnabled) {
        for (Runnable event = events.poll(); event != null; event = events.poll()) {
            event.run();
        }
        ends.due().stream()
                .filter(end -> leads(ServiceName.of(end.key())))
                .forEach(this::evictEnded);
        decider.enable(protectionEnabled);
        List<ServiceLeases> services = new ArrayList<>();
        for (ServiceLeases service : table.services()) {
            if (leads(service.name())) {
                services.add(service);
            }
        }
        long now = clock.nanoTime();
        LeaseDecider.Decision decision = decider.tick(now, services);
        for (LeaseReport.Line line : report.tick(now, decision)) {
            LOG.atLevel(line.warning() ? Level.WARN : Level.INFO).log(line.text());
        }
        decision.evictions().forEach(this::evict);
        decision.probes().forEach(this::ask);
        show(decision, now);
    }

    private void evict(LeaseSlot slot) {
        evict.accept(
                new Evict(slot.key(), slot.registration()),
                outcome -> {
                    switch (outcome) {
                        case ChangeOutcome.Done _, ChangeOutcome.NotFound _ -> {}
                        case ChangeOutcome.Refused _, ChangeOutcome.Unknown _ -> {
                            events.add(
                                    () -> {
                                        report.failed(outcome.toString());
                                        slot.grace(clock.nanoTime());
                                    });
                        }
                    }
                });
    }

    private void ask(LeaseSlot slot) {
        Consumer<Probe.Verdict> answer = verdict -> events.add(() -> decider.probed(slot, verdict));
        Optional<Instance> instance = instances.apply(slot.key());
        if (instance.isEmpty()) {
            answer.accept(Probe.Verdict.NO_ANSWER);
            return;
        }
        Instance found = instance.get();
        Instance.Endpoint endpoint = found.port().enabled() ? found.port() : found.securePort();
        String host = found.ip().isEmpty() ? found.host() : found.ip();
        if (host.isEmpty() || endpoint.number() == 0) {
            answer.accept(Probe.Verdict.NO_ANSWER);
        } else {
            probe.probe(host, endpoint.number(), slot.address(), answer);
        }
    }

    private void show(LeaseDecider.Decision decision, long now) {
        Check.that(!decision.scopes().isEmpty(), "no scope over all");
        List<ProtectionView.Scope> shown = new ArrayList<>();
        for (LeaseDecider.Scope scope : decision.scopes()) {
            long sinceMs =
                    scope.tripped() ? clock.wallMs() - (now - scope.trippedAt()) / 1_000_000 : 0;
            shown.add(
                    new ProtectionView.Scope(
                            scope.service().namespace(),
                            scope.service().service(),
                            scope.tripped(),
                            scope.expected(),
                            scope.missing(),
                            sinceMs,
                            scope.explanation()));
        }
        List<ProtectionView.Scope> elsewhere = List.of();
        LeaseTalk others = talk;
        if (others != null) {
            others.tick(
                    decision.own(),
                    shown.stream().filter(ProtectionView.Scope::tripped).limit(MOST_TOLD).toList(),
                    decision.hosts());
            elsewhere = others.heldElsewhere();
            decider.holdsElsewhere(!elsewhere.isEmpty());
        }
        ProtectionView.Scope all = shown.removeFirst();
        for (ProtectionView.Scope scope : elsewhere) {
            if (!scope.name().equals(all.name())) {
                shown.add(scope);
            } else if (!all.tripped()) {
                all = scope;
            }
        }
        protection = new ProtectionView(decider.enabled(), all, List.copyOf(shown));
    }
}
