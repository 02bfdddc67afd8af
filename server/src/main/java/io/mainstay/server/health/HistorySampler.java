package io.mainstay.server.health;

import com.sun.management.OperatingSystemMXBean;

import io.mainstay.cli.VersionCommand;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.JournalStats;
import io.mainstay.messaging.api.ClientConnections;
import io.mainstay.messaging.api.MessageCounts;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.TrafficCounters;
import io.mainstay.messaging.service.MessagingTotals;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;
import io.mainstay.registry.api.ProtectionView;
import io.mainstay.registry.api.ProtectionView.Scope;
import io.mainstay.registry.api.RegistryTotals;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.server.history.HistoryEvent;
import io.mainstay.server.history.HistorySeries;
import io.mainstay.server.history.NodeHistory;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Feeds the [NodeHistory]: samples the metrics at each step, and checks for state changes every
/// second.
public final class HistorySampler implements AutoCloseable {

    private static final Duration TICK_INTERVAL = Duration.ofSeconds(1);

    private final NodeHistory history;
    private final Platform platform;
    private final RaftGroups groups;
    private final Journal journal;
    private final ServiceRegistry registry;
    private final MessagingTotals messages;
    private final ClientConnections clients;
    private final TrafficCounters traffic;
    private final ResourceAlarm alarm;
    private final RegistryEventReporter registryEvents;
    private final @Nullable OperatingSystemMXBean system =
            ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean extended
                    ? extended
                    : null;
    private final RaftGroupEventReporter groupEvents;
    private final ProtectionEventReporter protection;
    private final LostServiceTracker lostServices;
    private final ReplicationMonitor replication;
    private int protectedScopes;
    private final Threads.Handle task;
    private Counters lastCounters;
    private long step;

    /// The monotonic counters at one moment.
    private record Counters(
            long nanos,
            MessageCounts messages,
            long received,
            RegistryTotals registry,
            JournalStats journal,
            long cpuNanos) {}

    public HistorySampler(
            NodeHistory history,
            MonitoredNode core,
            MessagingTotals messages,
            ResourceAlarm alarm) {
        this.history = history;
        this.platform = core.platform();
        this.groups = core.groups();
        this.journal = core.journal();
        this.registry = core.services().get(ServiceRegistry.class);
        this.messages = messages;
        Messaging messaging = core.services().get(Messaging.class);
        this.clients = messaging.clients();
        this.traffic = messaging.traffic();
        this.alarm = alarm;
        this.replication = core.services().get(ReplicationMonitor.class);
        this.lostServices = new LostServiceTracker(registry);
        this.registryEvents =
                new RegistryEventReporter(
                        registry,
                        lostServices,
                        text -> history.recordEvent(HistoryEvent.Kind.REGISTRY, text));
        this.groupEvents =
                new RaftGroupEventReporter(
                        text -> history.recordEvent(HistoryEvent.Kind.RAFT_GROUP, text));
        this.protection =
                new ProtectionEventReporter(
                        text -> history.recordEvent(HistoryEvent.Kind.PROTECTION, text));
        this.lastCounters = readCounters(messages.compute());
        this.step = platform.clock().wallMs() / NodeHistory.STEP_MS;
        history.recordStart(VersionCommand.version());
        alarm.addListener(this::onAlarmChanged);
        this.task = platform.threads().every("mainstay-history", TICK_INTERVAL, this::tick);
    }

    /// Returns notices that deserve attention even on a healthy node, without final periods.
    public List<String> notes() {
        return lostServices.notes();
    }

    private void onAlarmChanged() {
        String reason = alarm.activeReason();
        history.recordEvent(
                HistoryEvent.Kind.ALARM,
                reason.isEmpty()
                        ? "Publishers are unblocked"
                        : "Publishers are blocked: " + reason);
    }

    private void tick() {
        checkGroups();
        checkProtection();
        long now = platform.clock().wallMs() / NodeHistory.STEP_MS;
        if (now != step) {
            step = now;
            registryEvents.tick(platform.clock().wallMs());
            lostServices.tick(platform.clock().wallMs());
            sample();
        }
    }

    private void checkGroups() {
        Map<String, RaftGroup.Role> roles = new LinkedHashMap<>();
        for (RaftGroup group : groups.hosted()) {
            if (!replication.isInTransit(groups.nodeId(), group.id())) {
                roles.put(group.name(), group.status().role());
            }
        }
        groupEvents.tick(platform.clock().nanoTime(), roles);
    }

    private void checkProtection() {
        ProtectionView view = registry.protection();
        Map<String, String> now = new LinkedHashMap<>();
        List<Scope> services = view.services().stream().filter(Scope::tripped).toList();
        if (view.global().tripped()) {
            now.put("the whole registry", view.global().explanation());
        } else {
            services.forEach(
                    scope ->
                            now.put(
                                    RegistryEventReporter.displayName(
                                            scope.namespace(), scope.name()),
                                    scope.explanation()));
        }
        protectedScopes = services.size() + (view.global().tripped() ? 1 : 0);
        protection.tick(platform.clock().wallMs(), now);
    }

    private Counters readCounters(MessagingTotals.Totals now) {
        return new Counters(
                platform.clock().nanoTime(),
                now.counts(),
                traffic.get(TrafficCounters.Counter.RECEIVED),
                registry.totals(),
                journal.stats(),
                system == null ? 0 : system.getProcessCpuTime());
    }

    private void sample() {
        double[] values = new double[HistorySeries.values().length];
        Arrays.fill(values, Double.NaN);
        MessagingTotals.Totals now = messages.compute();
        Counters before = lastCounters;
        Counters after = readCounters(now);
        lastCounters = after;
        setRates(values, before, after, (after.nanos() - before.nanos()) / 1e9);
        set(values, HistorySeries.READY, now.ready());
        set(values, HistorySeries.UNACKED, now.unacked());
        set(values, HistorySeries.MESSAGE_BYTES, now.bytes());
        set(values, HistorySeries.QUEUES, now.queues());
        set(values, HistorySeries.CONSUMERS, now.consumers());
        set(values, HistorySeries.CONNECTIONS, clients.connections().size());
        setRegistryStats(values);
        set(values, HistorySeries.MEMORY_USED, alarm.memory().usedBytes());
        set(values, HistorySeries.MEMORY_LIMIT, alarm.memory().limitBytes());
        set(values, HistorySeries.MEMORY_ALARM, alarm.memory().isLow() ? 1 : 0);
        set(values, HistorySeries.DISK_ALARM, alarm.isBlockedByDisk() ? 1 : 0);
        set(values, HistorySeries.GROUPS_DOWN, groupEvents.downCount());
        try {
            set(values, HistorySeries.DISK_FREE, platform.disk().usableBytes());
        } catch (IOException unknown) {
            // The value stays unknown. The code that writes to the disk reports its errors.
        }
        history.add(values);
    }

    private static void set(double[] values, HistorySeries series, double value) {
        values[series.ordinal()] = value;
    }

    private static void setRates(double[] values, Counters from, Counters to, double seconds) {
        set(values, HistorySeries.PUBLISHED, (to.received() - from.received()) / seconds);
        set(
                values,
                HistorySeries.ENQUEUED,
                (to.messages().published() - from.messages().published()) / seconds);
        set(
                values,
                HistorySeries.DELIVERED,
                (to.messages().delivered() - from.messages().delivered()) / seconds);
        set(
                values,
                HistorySeries.ACKED,
                (to.messages().acked() - from.messages().acked()) / seconds);
        set(
                values,
                HistorySeries.REGISTRY_CHANGES,
                (to.registry().changes() - from.registry().changes()) / seconds);
        set(
                values,
                HistorySeries.HEARTBEATS,
                (to.registry().heartbeats() - from.registry().heartbeats()) / seconds);
        set(values, HistorySeries.CPU, (to.cpuNanos() - from.cpuNanos()) / 1e9 / seconds);
        set(values, HistorySeries.JOURNAL, (to.journal().end() - from.journal().end()) / seconds);
        long syncs = to.journal().syncs() - from.journal().syncs();
        if (syncs > 0) {
            long nanos = to.journal().syncNanos() - from.journal().syncNanos();
            set(values, HistorySeries.SYNC, nanos / 1e6 / syncs);
        }
    }

    private void setRegistryStats(double[] values) {
        int services = 0;
        int instances = 0;
        int up = 0;
        for (String namespace : registry.namespaces()) {
            var view = registry.directory(namespace);
            services += view.services().size();
            for (int count : view.statusCounts().values()) {
                instances += count;
            }
            up += view.statusCounts().getOrDefault(ServiceInstanceStatus.UP, 0);
        }
        set(values, HistorySeries.SERVICES, services);
        set(values, HistorySeries.INSTANCES, instances);
        set(values, HistorySeries.INSTANCES_UP, up);
        set(values, HistorySeries.PROTECTED, protectedScopes);
    }

    @Override
    public void close() {
        task.close();
        history.recordStop();
    }
}
