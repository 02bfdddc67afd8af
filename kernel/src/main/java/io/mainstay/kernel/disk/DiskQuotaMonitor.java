package io.mainstay.kernel.disk;

import io.mainstay.common.DiskQuota;
import io.mainstay.common.HealthChecks;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Sums the disk usage of each namespace over all raft groups, and compares it with the quota.
///
/// The leader of a group measures it and reports changes to all nodes. Usage is kept by group, so
/// a failover neither counts it twice nor drops it. Nothing is reserved ahead of a write: a
/// namespace exceeds its quota by what it publishes until the next report arrives.
///
/// [#tick] is called by one thread; the other methods are thread-safe.
public final class DiskQuotaMonitor implements DiskQuota {

    /// The interval of measurements while any namespace has a quota, and while none has.
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long IDLE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// A group with very many queues is measured less often, so that it takes 1 % of the time.
    private static final int INTERVAL_PER_MEASUREMENT = 100;

    /// Unchanged usage is reported at this interval, for nodes that have missed it.
    private static final long RESEND_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// The usage of a group that is removed, or stays without a leader, is dropped after this time.
    private static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(60);

    /// Keeps a request below [PeerRpc#MAX_BYTES].
    private static final int MAX_ENTRIES_PER_REQUEST = 2_000;

    static final RpcMethod<List<GroupUsage>, Boolean> REPORT =
            new RpcMethod<>(
                    RpcMethod.Numbers.DISK_USAGE,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(GroupUsage.class).list(),
                    RpcMethod.ACK);

    /// Measures the messages of one domain.
    @FunctionalInterface
    public interface Source {
        /// Called on the apply thread of a group that this node leads.
        ///
        /// @param usage adds bytes to a namespace
        void measure(int group, ObjLongConsumer<String> usage);
    }

    /// @param term orders the reports of an old and a new leader
    @Encoded
    @Since(FormatLevel.V0_5)
    record GroupUsage(int group, int term, List<NamespaceBytes> namespaces) {}

    @Encoded
    @Since(FormatLevel.V0_5)
    record NamespaceBytes(String namespace, long bytes) {}

    private record Report(GroupUsage usage, long at) {}

    /// The measurements of a group that this node leads.
    private static final class Schedule {
        /// Whether a measurement waits for the apply thread.
        volatile boolean isPending;

        volatile long measuredAt;
        volatile long durationNanos;

        /// The last usage that was reported. Apply thread only.
        @Nullable Report reported;

        Schedule(long measuredAt) {
            this.measuredAt = measuredAt;
        }
    }

    private final Supplier<? extends Collection<? extends RaftGroup>> hosted;
    private final PeerRpc rpc;
    private final Supplier<Map<String, Long>> quotas;
    private final Predicate<String> isNamespace;
    private final Clock clock;
    private final List<Source> sources = new CopyOnWriteArrayList<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Queue<GroupUsage> unsent = new ConcurrentLinkedQueue<>();
    private final Map<Integer, Report> reports = new ConcurrentHashMap<>();

    /// By group. Confined to the thread of [#tick].
    private Map<Integer, Schedule> schedules = Map.of();

    private volatile boolean hasNewReports;
    private volatile Map<String, Long> used = Map.of();

    /// The limits of the namespaces that have reached them.
    private volatile Map<String, Long> reached = Map.of();

    /// @param quotas returns the limits of the namespaces that have one
    /// @param isNamespace excludes the virtual hosts that belong to no namespace
    public DiskQuotaMonitor(
            Supplier<? extends Collection<? extends RaftGroup>> hosted,
            PeerRpc rpc,
            Supplier<Map<String, Long>> quotas,
            Predicate<String> isNamespace,
            Clock clock) {
        this.hosted = hosted;
        this.rpc = rpc;
        this.quotas = quotas;
        this.isNamespace = isNamespace;
        this.clock = clock;
    }

    /// Starts receiving reports.
    public void start() {
        rpc.serve(
                REPORT,
                (_, usages, done) -> {
                    usages.forEach(this::onReport);
                    done.accept(true);
                });
    }

    public void addSource(Source source) {
        sources.add(source);
    }

    /// Registers a listener that runs after a namespace has reached its quota or fallen below it.
    public void addListener(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public long usedBytes(String namespace) {
        return used.getOrDefault(namespace, 0L);
    }

    @Override
    public @Nullable String rejection(String namespace) {
        Long limit = reached.get(namespace);
        return limit == null
                ? null
                : "Quota exceeded: namespace '%s' is limited to %d disk-bytes"
                        .formatted(namespace, limit);
    }

    /// Called ten times a second.
    public void tick() {
        Map<String, Long> limits = quotas.get();
        measureDueGroups(limits.isEmpty() ? IDLE_INTERVAL_NANOS : INTERVAL_NANOS);
        sendReports();
        sumReports();
        Map<String, Long> now = new HashMap<>(limits);
        now.entrySet().removeIf(limit -> usedBytes(limit.getKey()) < limit.getValue());
        if (!now.equals(reached)) {
            reached = Map.copyOf(now);
            listeners.forEach(Runnable::run);
        }
    }

    private void measureDueGroups(long intervalNanos) {
        long now = clock.nanoTime();
        Map<Integer, Schedule> led = new HashMap<>();
        for (RaftGroup group : hosted.get()) {
            if (!GroupKind.of(group.id()).holdsMessages()
                    || group.status().role() != RaftGroup.Role.LEADER) {
                continue;
            }
            Schedule schedule =
                    schedules.get(group.id()) instanceof Schedule known
                            ? known
                            : new Schedule(now - IDLE_INTERVAL_NANOS);
            led.put(group.id(), schedule);
            long wait =
                    Math.clamp(
                            schedule.durationNanos * INTERVAL_PER_MEASUREMENT,
                            intervalNanos,
                            IDLE_INTERVAL_NANOS);
            // Ticks are not evenly spaced.
            if (!schedule.isPending && now - schedule.measuredAt >= wait - INTERVAL_NANOS / 2) {
                schedule.isPending = true;
                schedule.measuredAt = now;
                group.execute(() -> measure(group, schedule), () -> schedule.isPending = false);
            }
        }
        schedules = led;
    }

    /// Apply thread only.
    private void measure(RaftGroup group, Schedule schedule) {
        long start = clock.nanoTime();
        Map<String, Long> sums = new TreeMap<>();
        for (Source source : sources) {
            source.measure(group.id(), (name, bytes) -> sums.merge(name, bytes, Long::sum));
        }
        GroupUsage usage =
                new GroupUsage(
                        group.id(),
                        group.status().term(),
                        sums.entrySet().stream()
                                .filter(sum -> sum.getValue() > 0 && isNamespace.test(sum.getKey()))
                                .map(sum -> new NamespaceBytes(sum.getKey(), sum.getValue()))
                                .toList());
        Report last = schedule.reported;
        if (last == null || !last.usage().equals(usage) || start - last.at() >= RESEND_NANOS) {
            schedule.reported = new Report(usage, start);
            unsent.add(usage);
        }
        schedule.durationNanos = clock.nanoTime() - start;
        schedule.isPending = false;
    }

    private void sendReports() {
        while (!unsent.isEmpty()) {
            List<GroupUsage> batch = new ArrayList<>();
            for (int entries = 0; entries < MAX_ENTRIES_PER_REQUEST && !unsent.isEmpty(); ) {
                batch.add(unsent.remove());
                entries += 1 + batch.getLast().namespaces().size();
            }
            rpc.callAll(REPORT, batch, _ -> {});
        }
    }

    private void onReport(GroupUsage usage) {
        reports.merge(
                usage.group(),
                new Report(usage, clock.nanoTime()),
                (known, next) -> usage.term() >= known.usage().term() ? next : known);
        hasNewReports = true;
    }

    private void sumReports() {
        long now = clock.nanoTime();
        if (reports.values().removeIf(report -> now - report.at() > EXPIRY_NANOS)
                || hasNewReports) {
            hasNewReports = false;
            Map<String, Long> sums = new HashMap<>();
            for (Report report : reports.values()) {
                report.usage()
                        .namespaces()
                        .forEach(each -> sums.merge(each.namespace(), each.bytes(), Long::sum));
            }
            used = sums;
        }
    }

    public void registerCheck(HealthChecks checks) {
        checks.addClusterCheck(
                "disk-quota-reached",
                "Publishers are blocked in namespaces that have reached their quota disk-bytes",
                "Consume or delete their messages, or raise the quota: 'mainstay namespace show NAME' shows the usage.",
                () -> reached.keySet().stream().sorted().map(name -> "'" + name + "'").toList());
    }

    public void registerMetrics(MetricRegistry meters) {
        register(
                meters,
                "mainstay.namespace.disk.used",
                "Size of the namespace's messages on disk in the whole cluster, without replicas",
                () -> used);
        register(
                meters,
                "mainstay.namespace.disk.quota",
                "Quota disk-bytes of the namespace",
                quotas);
    }

    private void register(
            MetricRegistry meters, String name, String help, Supplier<Map<String, Long>> values) {
        meters.gauges(
                Metric.of(name, help).withUnit("bytes"),
                series ->
                        values.get()
                                .forEach(
                                        (namespace, bytes) ->
                                                series.accept(
                                                        Map.of(
                                                                MetricRegistry.NAMESPACE_LABEL,
                                                                namespace),
                                                        bytes)));
    }
}
