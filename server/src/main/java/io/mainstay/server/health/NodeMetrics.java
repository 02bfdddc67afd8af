package io.mainstay.server.health;

import com.sun.management.ThreadMXBean;

import io.mainstay.cli.BuildInfo;
import io.mainstay.common.LatencyHistogram;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.head.base.ListenerLimitMetrics;
import io.mainstay.head.rpc.GrpcServer;
import io.mainstay.head.web.WebServer;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftLatencies;
import io.mainstay.kernel.group.ReplicaListener;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Disk;
import io.mainstay.server.trace.NodeTracing;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The node's Prometheus metrics.
public final class NodeMetrics implements MetricRegistry, AutoCloseable {

    private final PrometheusMeterRegistry meters =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics gc = new JvmGcMetrics();
    private final List<DoubleSupplier> sources = new CopyOnWriteArrayList<>();

    private final MetricFamilies families;

    /// @param maxSeries the max number of series of each [Family]
    public NodeMetrics(RaftGroups groups, Journal journal, MemoryTree memory, int maxSeries) {
        families = new MetricFamilies(meters.getPrometheusRegistry(), maxSeries);
        gauge(
                Metric.of(
                        "mainstay.metrics.dropped.series",
                        "Series that the latest scrape omitted because of metrics.max-series"),
                families::droppedSeries);
        registerLatencies(groups.latencies(), journal);
        new JvmMemoryMetrics().bindTo(meters);
        new JvmThreadMetrics().bindTo(meters);
        new ProcessorMetrics().bindTo(meters);
        new UptimeMetrics().bindTo(meters);
        if (ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads) {
            FunctionCounter.builder(
                            "mainstay.jvm.allocated",
                            threads,
                            ThreadMXBean::getTotalThreadAllocatedBytes)
                    .description("Heap bytes allocated since the start")
                    .baseUnit("bytes")
                    .register(meters);
        }
        gc.bindTo(meters);
        registerJournal(journal);
        ListenerLimitMetrics limits = new ListenerLimitMetrics(this);
        WebServer.registerLimits(limits);
        GrpcServer.registerLimits(limits);
        limits.memory(memory);
        groups.addReplicaListener(
                new ReplicaListener() {
                    @Override
                    public void onAdded(RaftGroup replica) {
                        registerGroup(replica);
                    }

                    @Override
                    public void onRemoved(RaftGroup replica) {
                        meters.getMeters().stream()
                                .filter(
                                        meter ->
                                                meter.getId()
                                                        .getName()
                                                        .startsWith("mainstay.group."))
                                .filter(
                                        meter ->
                                                replica.name()
                                                        .equals(meter.getId().getTag("group")))
                                .forEach(meters::remove);
                    }
                });
    }

    private void registerLatencies(RaftLatencies raft, Journal journal) {
        histograms(
                Metric.of(
                        "mainstay.journal.fsync.duration",
                        "Duration of a sync of the journal to disk"),
                series -> series.accept(Map.of(), journal.syncLatency()));
        histograms(
                Metric.of(
                        "mainstay.raft.commit.duration",
                        "Time from the leader's append of an entry until it is committed and applied"),
                series -> series.accept(Map.of(), raft.commit()));
        histograms(
                Metric.of(
                        "mainstay.raft.replication.duration",
                        "Time from the leader's append of an entry until a follower acknowledges it; sampled"),
                series -> series.accept(Map.of(), raft.replication()));
    }

    private void registerJournal(Journal journal) {
        FunctionCounter.builder("mainstay.journal.appended", journal, j -> j.stats().end())
                .baseUnit("bytes")
                .description("Bytes appended to the journal")
                .register(meters);
        FunctionCounter.builder("mainstay.journal.syncs", journal, j -> j.stats().syncs())
                .description("Syncs of the journal to disk")
                .register(meters);
        FunctionCounter.builder("mainstay.journal.sync", journal, j -> j.stats().syncNanos() / 1e9)
                .baseUnit("seconds")
                .description("Time spent in syncs of the journal")
                .register(meters);
        Gauge.builder("mainstay.journal.segments", journal, j -> j.stats().segments())
                .description("Number of journal segment files")
                .register(meters);
        Gauge.builder("mainstay.journal.failed", journal, j -> j.hasFailed() ? 1 : 0)
                .description(
                        "Whether a write or sync has failed, so that the journal rejects all records")
                .register(meters);
        Gauge.builder("mainstay.journal.full", journal, j -> j.isFull() ? 1 : 0)
                .description("Whether free disk space is below disk.watermark-bytes")
                .register(meters);
    }

    private void registerGroup(RaftGroup group) {
        Tags tags = Tags.of("group", group.name());
        Gauge.builder(
                        "mainstay.group.leader",
                        group,
                        g -> g.status().role() == RaftGroup.Role.LEADER ? 1 : 0)
                .tags(tags)
                .description("Whether this node leads the raft group")
                .register(meters);
        Gauge.builder("mainstay.group.served", group, g -> g.hasLiveLeader() ? 1 : 0)
                .description("Whether the raft group has a leader, on this node or another")
                .tags(tags)
                .register(meters);
        Gauge.builder("mainstay.group.voters", group, g -> g.status().voters().size())
                .description(
                        "Number of voters in the raft group; a majority of them stores each acknowledged change")
                .tags(tags)
                .register(meters);
        FunctionCounter.builder("mainstay.group.applied", group, g -> g.status().appliedOffset())
                .tags(tags)
                .description(
                        "Offset of the last entry that this node has applied in the raft group")
                .register(meters);
        FunctionCounter.builder("mainstay.group.rebuilds", group, g -> g.status().rebuilds())
                .tags(tags)
                .description("Times that the raft group was fenced and rebuilt in this process")
                .register(meters);
    }

    /// Registers the node-level metrics that operators and alerts use.
    public void registerNode(NodeHealth health, MonitoredNode core) {
        Gauge.builder("mainstay.ready", core, c -> c.isReady() ? 1 : 0)
                .description("Whether the node serves clients")
                .register(meters);
        Gauge.builder("mainstay.problems", health, NodeHealth::countDegrading)
                .description("Number of problems for which 'mainstay status --check' fails")
                .register(meters);
        Gauge.builder("mainstay.release", () -> 1)
                .description("Release of the node, in the label; the value is always 1")
                .tags(Tags.of("release", BuildInfo.current().toString()))
                .register(meters);
        gauges(
                Metric.of(
                        "mainstay.problem",
                        "Whether this node or the cluster has the problem with this code"),
                series ->
                        health.presenceByCode()
                                .forEach(
                                        (code, isPresent) ->
                                                series.accept(
                                                        Map.of("code", code), isPresent ? 1 : 0)));
        Gauge.builder("mainstay.disk.free", core.platform().disk(), NodeMetrics::freeBytes)
                .baseUnit("bytes")
                .description("Usable space on the data directory's disk")
                .register(meters);
        Supplier<Instant> expiry = health.certificateExpiry();
        Gauge.builder(
                        "mainstay.certificate.end",
                        () -> expiry == null ? Double.NaN : expiry.get().getEpochSecond())
                .baseUnit("seconds")
                .description("Expiry of the TLS certificate as Unix time; NaN without TLS")
                .register(meters);
    }

    private static double freeBytes(Disk disk) {
        try {
            return disk.usableBytes();
        } catch (IOException unknown) {
            return Double.NaN;
        }
    }

    @Override
    public void gauge(Metric metric, DoubleSupplier value) {
        Gauge.builder(metric.name(), value, DoubleSupplier::getAsDouble)
                .description(orNull(metric.description()))
                .baseUnit(orNull(metric.unit()))
                .tags(tags(metric))
                .strongReference(true)
                .register(meters);
    }

    @Override
    public void counter(Metric metric, DoubleSupplier value) {
        // The meter holds only a weak reference to its source.
        sources.add(value);
        FunctionCounter.builder(metric.name(), value, DoubleSupplier::getAsDouble)
                .description(orNull(metric.description()))
                .baseUnit(orNull(metric.unit()))
                .tags(tags(metric))
                .register(meters);
    }

    @Override
    public void gauges(Metric metric, Family<Number> family) {
        families.gauges(metric, family);
    }

    @Override
    public void counters(Metric metric, Family<Number> family) {
        families.counters(metric, family);
    }

    @Override
    public void histograms(Metric metric, Family<LatencyHistogram> family) {
        families.histograms(metric, family);
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }

    private static Tags tags(Metric metric) {
        return metric.labels().entrySet().stream()
                .reduce(
                        Tags.empty(),
                        (tags, label) -> tags.and(label.getKey(), label.getValue()),
                        Tags::and);
    }

    public void registerAlarm(ResourceAlarm alarm) {
        MemoryAlarm memory = alarm.memory();
        Gauge.builder("mainstay.memory.low", memory, m -> m.isLow() ? 1 : 0)
                .description("Whether publishers are blocked because memory is low")
                .register(meters);
        Gauge.builder("mainstay.memory.live", memory, MemoryAlarm::usedBytes)
                .baseUnit("bytes")
                .description("Live heap and direct buffer memory, excluding garbage")
                .register(meters);
        Gauge.builder("mainstay.memory.watermark", memory, MemoryAlarm::limitBytes)
                .baseUnit("bytes")
                .description("Live memory above which publishers are blocked")
                .register(meters);
    }

    public void registerTracing(NodeTracing tracing) {
        FunctionCounter.builder("mainstay.traces.sent", tracing, NodeTracing::sent)
                .description("Spans accepted by the collector")
                .register(meters);
        FunctionCounter.builder("mainstay.traces.lost", tracing, NodeTracing::lost)
                .description("Spans dropped because the export failed or too many were pending")
                .register(meters);
    }

    /// Returns all metrics in the Prometheus text format.
    String scrape(Predicate<String> namespaces) {
        return MetricFamilies.restrictedTo(namespaces, meters::scrape);
    }

    @Override
    public void close() {
        gc.close();
        meters.close();
    }
}
