package io.mainstay.server.archive;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.NodeServices;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.kernel.archive.ArchiveConfig;
import io.mainstay.kernel.archive.LogArchive;
import io.mainstay.kernel.archive.LogArchiver;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Threads;
import io.mainstay.server.backup.NodeBackupWriter;
import io.mainstay.server.health.MonitoredNode;
import io.mainstay.server.objectstore.ArchiveSettings;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Runs the log archive on this node, and reports its state. Thread-safe.
public final class NodeArchive implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeArchive.class);

    private static final int OBJECT_BYTES = 8 << 20;
    private static final long MIN_BYTES_PER_BASE = 1L << 30;
    private static final Duration MAX_BASE_AGE = Duration.ofDays(1);
    private static final Duration PRUNE_INTERVAL = Duration.ofHours(1);

    /// Keeps the archive continuous on a disk that messages have filled.
    private static final long MIN_HELD_BYTES = 64L << 20;

    private static final long MAX_HELD_BYTES = 16L << 30;
    private static final int HELD_HEAP_DIVISOR = 16;

    /// The number of missed restore points that raises the alarm.
    public static final int ALARM_INTERVALS = 12;

    private static final Duration MAX_POLL_INTERVAL = Duration.ofSeconds(2);

    private final ArchiveStore store;
    private final MonitoredNode node;
    private final Clock clock;
    private final Duration interval;
    private final LogArchiver archiver;
    private final long startedMs;
    private final Threads.Handle watcher;
    private volatile long maxHeldBytes = MAX_HELD_BYTES;

    /// @param stop receives the reason why the node must exit
    public NodeArchive(
            SettingValues settings,
            MonitoredNode node,
            NodeServices services,
            NodeBackupWriter backups,
            Consumer<String> stop)
            throws IOException {
        this.store = ArchiveStore.open(settings);
        this.node = node;
        this.clock = node.platform().clock();
        this.interval = Duration.ofMillis(settings.number(ArchiveSettings.INTERVAL));
        this.startedMs = clock.wallMs();
        LogArchive archive = store.of(node.groups().clusterId());
        ArchiveConfig config =
                new ArchiveConfig(
                        interval,
                        Duration.ofHours(settings.number(ArchiveSettings.RETENTION_HOURS)),
                        PRUNE_INTERVAL,
                        OBJECT_BYTES,
                        MIN_BYTES_PER_BASE,
                        MAX_BASE_AGE,
                        () -> maxHeldBytes,
                        node.platform().memory().heapBytes() / HELD_HEAP_DIVISOR);
        this.archiver =
                new LogArchiver(
                        new LogArchiver.Context(
                                archive,
                                config,
                                new ClusterArchiveSource(node, services, archive, backups),
                                backups.cuts()::takeMarks,
                                node.groups(),
                                services.get(PeerRpc.class),
                                node.platform()),
                        node.journal());
        services.get(ServiceRuntime.class).every(ServiceRuntime.TICK, archiver::tick);
        services.get(ServiceRuntime.class).every(Duration.ofSeconds(1), this::updateHoldLimit);
        PromotionWatch watch =
                new PromotionWatch(
                        new PromotionMarkers(archive), node.groups(), node.platform().disk(), stop);
        this.watcher =
                node.platform()
                        .threads()
                        .every(
                                "mainstay-standby",
                                interval.compareTo(MAX_POLL_INTERVAL) < 0
                                        ? interval
                                        : MAX_POLL_INTERVAL,
                                watch::poll);
    }

    /// Held entries may take half of the disk space that messages could use.
    private void updateHoldLimit() {
        try {
            long free =
                    node.platform().disk().usableBytes() - node.journal().messageWatermarkBytes();
            maxHeldBytes = Math.clamp(free, MIN_HELD_BYTES, MAX_HELD_BYTES);
        } catch (IOException e) {
            LOG.debug("Cannot read the free disk space", e);
        }
    }

    /// Registers the alarms and the metric, also of a node without an archive.
    public static void register(
            @Nullable NodeArchive archive, HealthChecks checks, MetricRegistry metrics) {
        Supplier<List<String>> problems = archive == null ? List::of : archive::problems;
        checks.addClusterCheck(
                "archive-behind",
                "The log archive is not current",
                "Check that every node can write the archive; search the log for 'archive'. Writes are not affected.",
                problems);
        checks.addNodeCheck(
                "superseded",
                "This node has stopped serving for the promotion of a standby",
                "Run 'mainstay promote' at the standby until it succeeds; the manual's page on standbys says how to abandon the promotion.",
                () ->
                        archive != null && archive.node.groups().isFrozen()
                                ? List.of("cluster " + archive.node.groups().clusterId())
                                : List.of());
        metrics.gauges(
                Metric.of(
                                "mainstay.archive.age",
                                "Age of the newest restore point of the log archive, or the uptime while there is none")
                        .withUnit("seconds"),
                series -> {
                    if (archive != null) {
                        series.accept(Map.of(), archive.ageMs() / 1e3);
                    }
                });
    }

    private long ageMs() {
        long newestMs = archiver.restorePointMs();
        return Math.max(0, clock.wallMs() - (newestMs > 0 ? newestMs : startedMs));
    }

    private List<String> problems() {
        List<String> problems = new ArrayList<>();
        long limitMs = ALARM_INTERVALS * interval.toMillis();
        if (ageMs() > limitMs) {
            problems.add("no new restore point for more than %d s".formatted(limitMs / 1_000));
            problems.add(archiver.failure());
        }
        problems.add(archiver.upkeepFailure());
        problems.removeIf(String::isEmpty);
        return problems;
    }

    /// Returns the line for `mainstay status`.
    public String describe() {
        return archiver.restorePointMs() == 0
                ? "No restore point of the log archive is known yet"
                : "The newest restore point of the log archive is %d s old"
                        .formatted(ageMs() / 1_000);
    }

    @Override
    public void close() {
        archiver.close();
        watcher.close();
        store.close();
    }
}
