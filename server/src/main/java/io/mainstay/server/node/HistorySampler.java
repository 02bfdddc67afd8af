package io.mainstay.server.node;

import com.sun.management.OperatingSystemMXBean;

import io.mainstay.cli.VersionCommand;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.JournalStats;
import io.mainstay.messaging.api.ClientConnections;
import io.mainstay.messaging.api.MessageCounts;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.TrafficCounters;
import io.mainstay.messaging.service.MessagingTotals;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ProtectionView;
import io.mainstay.registry.api.ProtectionView.Scope;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.api.RegistryTotals;
import io.mainstay.server.history.Event;
import io.mainstay.server.history.History;
import io.mainstay.server.history.Series;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/// Fills the node's [History]: figures at each of its steps, and each second what began or ended.
final class HistorySampler implements AutoCloseable {

    private static final Duration LOOK = Duration.ofSeconds(1);

    private final History history;
    private final Platform platform;
    private final RaftGroups groups;
    private final Journal journal;
    private final ServiceRegistry registry;
    private final MessagingTotals messages;
    private final ClientConnections clients;
    private final TrafficCounters traffic;
    private final ResourceAlarm alarm;
    private final RegistryEvents changes;
    private final @Nullable OperatingSystemMXBean system =
            ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean known
                    ? known
                    : null;
    private final TreeSet<String> down = new TreeSet<>();
    private final ProtectionEvents protection;
    private final LostServices lost;
    private int held;
    private final Threads.Handle looking;
    private Counted last;
    private long step;

    /// What only grows, at one moment.
    private record Counted(
            long nanos,
            MessageCounts messages,
            long received,
            RegistryTotals registry,
            JournalStats journal,
            long cpuNanos) {}

    HistorySampler(History history, Core core, MessagingTotals messages, ResourceAlarm alarm) {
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
        this.lost = new LostServices(registry);
        this.changes =
                new RegistryEvents(
                        registry, lost, text -> history.happened(Event.Kind.REGISTRY, text));
        this.protection =
                new ProtectionEvents(text -> history.happened(Event.Kind.PROTECTION, text));
        this.last = counted(messages.compute());
        this.step = platform.clock().wallMs() / History.STEP_MS;
        history.began(VersionCommand.version());
        alarm.addListener(this::alarmChanged);
        this.looking = platform.threads().every("mainstay-history", LOOK, this::look);
    }

    /// What is worth a look though the node is well: sentences without their ends.
    List<String> notes() {
        return lost.sentence();
    }

    private void alarmChanged() {
        String reason = alarm.activeReason();
        history.happened(
                Event.Kind.ALARM,
                reason.isEmpty() ? "Publishers go on" : "Publishers are blocked: " + reason);
    }

    private void look() {
        groups();
        protection();
        long now = platform.clock().wallMs() / History.STEP_MS;
        if (now != step) {
            step = now;
            changes.look();
            lost.look(platform.clock().wallMs());
            sample();
        }
    }

    private void groups() {
        for (RaftGroup group : groups.hosted()) {
            RaftGroup.Role role = group.status().role();
            if (!role.hasLeader() && down.add(group.name())) {
                history.happened(
                        Event.Kind.RAFT_GROUP,
                        "The raft group %s is out of service: %s".formatted(group.name(), role));
            } else if (role.hasLeader() && down.remove(group.name())) {
                history.happened(
                        Event.Kind.RAFT_GROUP,
                        "The raft group %s is in service again".formatted(group.name()));
            }
        }
    }

    private void protection() {
        ProtectionView view = registry.protection();
        Map<String, String> now = new LinkedHashMap<>();
        List<Scope> services = view.services().stream().filter(Scope::tripped).toList();
        if (view.global().tripped()) {
            now.put("all services together", view.global().explanation());
        } else {
            services.forEach(
                    scope ->
                            now.put(
                                    RegistryEvents.shown(scope.namespace(), scope.name()),
                                    scope.explanation()));
        }
        held = services.size() + (view.global().tripped() ? 1 : 0);
        protection.look(platform.clock().wallMs(), now);
    }

    private Counted counted(MessagingTotals.Totals now) {
        return new Counted(
                platform.clock().nanoTime(),
                now.counts(),
                traffic.get(TrafficCounters.Counter.RECEIVED),
                registry.totals(),
                journal.stats(),
                system == null ? 0 : system.getProcessCpuTime());
    }

    private void sample() {
        double[] values = new double[Series.values().length];
        Arrays.fill(values, Double.NaN);
        MessagingTotals.Totals now = messages.compute();
        Counted before = last;
        Counted after = counted(now);
        last = after;
        rates(values, before, after, (after.nanos() - before.nanos()) / 1e9);
        set(values, Series.READY, now.ready());
        set(values, Series.UNACKED, now.unacked());
        set(values, Series.MESSAGE_BYTES, now.bytes());
        set(values, Series.QUEUES, now.queues());
        set(values, Series.CONSUMERS, now.consumers());
        set(values, Series.CONNECTIONS, clients.connections().size());
        registry(values);
        set(values, Series.MEMORY_USED, alarm.memory().usedBytes());
        set(values, Series.MEMORY_LIMIT, alarm.memory().limitBytes());
        set(values, Series.MEMORY_ALARM, alarm.memory().low() ? 1 : 0);
        set(values, Series.DISK_ALARM, alarm.diskLow() ? 1 : 0);
        set(values, Series.GROUPS_DOWN, down.size());
        try {
            set(values, Series.DISK_FREE, platform.disk().usableBytes());
        } catch (IOException unknown) {
            // It stays "not known"; who writes tells what is wrong with the disk.
        }
        history.add(values);
    }

    private static void set(double[] values, Series series, double value) {
        values[series.ordinal()] = value;
    }

    private static void rates(double[] values, Counted from, Counted to, double seconds) {
        set(values, Series.PUBLISHED, (to.received() - from.received()) / seconds);
        set(
                values,
                Series.DELIVERED,
                (to.messages().delivered() - from.messages().delivered()) / seconds);
        set(values, Series.ACKED, (to.messages().acked() - from.messages().acked()) / seconds);
        set(
                values,
                Series.REGISTRY_CHANGES,
                (to.registry().changes() - from.registry().changes()) / seconds);
        set(values, Series.BEATS, (to.registry().heartbeats() - from.registry().heartbeats()) / seconds);
        set(values, Series.CPU, (to.cpuNanos() - from.cpuNanos()) / 1e9 / seconds);
        set(values, Series.JOURNAL, (to.journal().end() - from.journal().end()) / seconds);
        long syncs = to.journal().syncs() - from.journal().syncs();
        if (syncs > 0) {
            long nanos = to.journal().syncNanos() - from.journal().syncNanos();
            set(values, Series.SYNC, nanos / 1e6 / syncs);
        }
    }

    private void registry(double[] values) {
        int services = 0;
        int instances = 0;
        int up = 0;
        for (String namespace : registry.namespaces()) {
            var view = registry.view(namespace);
            services += view.services().size();
            for (int count : view.statusCounts().values()) {
                instances += count;
            }
            up += view.statusCounts().getOrDefault(ServiceInstanceStatus.UP, 0);
        }
        set(values, Series.SERVICES, services);
        set(values, Series.INSTANCES, instances);
        set(values, Series.INSTANCES_UP, up);
        set(values, Series.PROTECTED, held);
    }

    @Override
    public void close() {
        looking.close();
        history.ended();
    }
}
