package io.mainstay.server.config;

import io.mainstay.common.BacklogTrend;
import io.mainstay.common.Check;
import io.mainstay.common.FlushMode;
import io.mainstay.common.outbound.OutboundPolicy;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.Setting.Type;
import io.mainstay.head.base.AdvertisedAddress;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.TlsSettings;
import io.mainstay.head.web.WebServerConfig;
import io.mainstay.kernel.group.transport.ShardLayout;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.peer.PeerThreads;
import io.mainstay.server.identity.IdentitySettings;
import io.mainstay.server.modules.ServerModules;
import io.mainstay.server.objectstore.ArchiveSettings;
import io.mainstay.server.objectstore.ObjectStoreSettings;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The table of all configuration keys: the node's own and those that its modules declare. The
/// reference page is generated from it.
public final class SettingsCatalog {

    private static final long GIB = 1L << 30;

    static final String BACKUP_HOURS = "backup.hours";

    private static final SettingsCatalog MAINSTAY = of(ServerModules.MAINSTAY);

    private final ServerModules modules;
    private final Map<String, Setting> byKey;

    private SettingsCatalog(ServerModules modules, Map<String, Setting> byKey) {
        this.modules = modules;
        this.byKey = byKey;
    }

    /// Returns the catalog of the standard modules.
    public static SettingsCatalog mainstay() {
        return MAINSTAY;
    }

    /// Builds the catalog of `modules`. Only one module may declare each key.
    public static SettingsCatalog of(ServerModules modules) {
        List<Setting> settings = new ArrayList<>();
        addNodeSettings(settings);
        settings.add(OutboundPolicy.ALLOW_LIST);
        addHeadSettings(modules, settings);
        addClusterSettings(settings);
        addMemorySettings(settings);
        addJournalSettings(settings);
        addBackupSettings(settings);
        modules.domains().forEach(domain -> settings.addAll(domain.settings()));
        addTelemetrySettings(settings);
        settings.add(MigrationSettings.PLAN);
        settings.add(MigrationSettings.OPEN_NETWORKS);
        Map<String, Setting> byKey = new LinkedHashMap<>();
        for (Setting setting : settings) {
            Setting duplicate = byKey.putIfAbsent(setting.key(), setting);
            Check.that(duplicate == null, "two modules declare the setting %s", setting.key());
        }
        return new SettingsCatalog(modules, byKey);
    }

    public ServerModules modules() {
        return modules;
    }

    /// Returns the settings in the order of the reference page.
    public List<Setting> all() {
        return List.copyOf(byKey.values());
    }

    public @Nullable Setting find(String key) {
        return byKey.get(key);
    }

    /// Returns the known key that is closest to `misspelled`, if it is close enough to suggest.
    public Optional<String> nearest(String misspelled) {
        return nearest(misspelled, List.copyOf(byKey.keySet()));
    }

    static Optional<String> nearest(String misspelled, List<String> known) {
        int maxDistance = Math.max(2, misspelled.length() / 3);
        return known.stream()
                .min(Comparator.comparingInt(key -> EditDistance.between(misspelled, key)))
                .filter(key -> EditDistance.between(misspelled, key) <= maxDistance);
    }

    private static void addClusterSettings(List<Setting> to) {
        to.add(
                Setting.of(
                        Type.TEXT,
                        "cluster.join",
                        "",
                        "Any node of the cluster to join with an empty data directory, as HOST:PORT; the same as --join."));
        to.add(
                Setting.of(
                                Type.TEXT,
                                "cluster.token",
                                "",
                                "Join token printed by mainstay cluster invite; the same as --token.")
                        .asSecret());
        to.add(
                Setting.of(
                        Type.LIST,
                        "cluster.nodes",
                        "",
                        "Seed nodes that start together and form one cluster, each as HOST or HOST:PORT; use the same list on all of them."));
        to.add(
                Setting.of(
                                Type.TEXT,
                                "cluster.secret",
                                "",
                                "Shared secret with which the nodes of cluster.nodes authenticate each other until they have certificates: at least 20 unguessable characters.")
                        .asSecret());
        to.add(
                Setting.of(
                        Type.TEXT,
                        "cluster.address",
                        "",
                        "Host name or address that this node advertises to the other nodes, with an optional port; empty: the local address from which it reaches them."));
        to.add(
                Setting.of(
                        Type.TEXT,
                        "cluster.zone",
                        "",
                        "Failure domain of this node, such as a rack or an availability zone; voters are spread across zones if there are more nodes than voters."));
        to.addAll(RoleSettings.ALL);
        to.add(
                Setting.of(
                        Type.SWITCH,
                        "cluster.replicas",
                        "true",
                        "Whether this node hosts data replicas (queues, topics and transactions). If false, its replicas move to other nodes as far as those can take them."));
        to.add(
                Setting.of(
                        Type.SWITCH,
                        "cluster.auto-balance",
                        "true",
                        "Whether replicas move automatically to even out zones, counts, disk use and load. Repairs and leader balancing do not depend on it. Set it on every node."));
        to.add(
                Setting.number(
                        "cluster.max-moves-per-node",
                        "4",
                        "",
                        1,
                        1000,
                        "Maximum number of replicas that one node builds at a time. Set it on every node."));
        to.add(
                Setting.number(
                        "cluster.rebuild-after-ms",
                        "900000",
                        "ms",
                        0,
                        30L * 86_400_000,
                        "Downtime of a node after which its replicas are rebuilt on other nodes; 0 for never. Set it on every node."));
        to.add(
                Setting.number(
                        "cluster.stop-wait-ms",
                        "0",
                        "ms",
                        0,
                        3_600_000,
                        "Maximum time for which a node keeps serving after SIGTERM, until the cluster stays available without it and no other node is stopping or starting; 0: it stops at once."));
        to.add(
                Setting.number(
                        "cluster.min-replication-factor",
                        "0",
                        "",
                        0,
                        5,
                        "Lowest replication factor of all data, new or existing; 2 means 3, and 4 means 5. With 5, five nodes survive two failures. A node stores it for the whole cluster when it starts. 0 keeps the stored value: at first 1, or 3 for topics in a cluster that has never stored one."));
        to.add(
                Setting.number(
                        "cluster.copy-bytes-per-second",
                        "64MiB",
                        "bytes",
                        1 << 20,
                        1024 * GIB,
                        "Maximum rate at which this node fetches queue data from other nodes while it builds its replicas."));
        to.add(
                Setting.number(
                        "peer.port",
                        "7000",
                        "",
                        0,
                        65_535,
                        "Port for traffic between nodes; closed until a node is invited."));
        to.add(
                Setting.of(
                        Type.SWITCH,
                        "peer.enabled",
                        "true",
                        "Whether this node may form a cluster; false: it cannot invite nodes."));
    }

    private static void addNodeSettings(List<Setting> to) {
        to.add(
                Setting.of(
                        Type.PATH,
                        "data.dir",
                        "mainstay-data",
                        "Directory for all data of the node; one node per directory."));
        to.add(
                Setting.of(
                        Type.TEXT,
                        "node.id",
                        "node-1",
                        "Name of this node in logs, metrics and the console. A node that joins without one is named after its number, such as node-2."));
        to.add(
                Setting.of(
                        Type.TEXT,
                        "bind",
                        "127.0.0.1",
                        "Address that the listeners bind to; any address other than loopback requires users. 0.0.0.0 is every IPv4 address, and :: every address."));
        to.add(AdvertisedAddress.NODE_HOST);
        to.add(
                Setting.of(
                        Type.PATH,
                        "tls.certificate",
                        "",
                        "PEM file with the certificate chain; with tls.key it turns TLS on."));
        to.add(
                Setting.of(
                        Type.PATH,
                        "tls.key",
                        "",
                        "PEM file with the unencrypted private key, as PKCS #8, PKCS #1 or SEC 1."));
        to.add(TlsSettings.REQUIRED);
        to.add(TlsSettings.ALLOW_PLAINTEXT);
        to.add(TlsSettings.CLIENT_CA);
        to.add(TlsSettings.LOGIN_FROM);
        to.add(
                Setting.choice(
                        "log.format",
                        "auto",
                        List.of("auto", "text", "json"),
                        "Log format; auto is text on a terminal and JSON otherwise."));
        to.add(
                Setting.choice(
                        "log.level",
                        "info",
                        List.of("error", "warn", "info", "debug", "trace"),
                        "Level of the node's own loggers."));
        to.add(
                Setting.number(
                        "groups.data",
                        "8",
                        "raft groups",
                        1,
                        64,
                        "Number of raft groups that hold queues; fixed at the first start and reused by later starts."));
        to.add(
                Setting.number(
                        "journal.commit-delay-us",
                        Long.toString(RaftGroups.DEFAULT_COMMIT_DELAY.toNanos() / 1_000),
                        "µs",
                        0,
                        10_000,
                        "Group commit delay: under many concurrent changes, from one client or several, each may wait this long to share a sync; one or two at a time never wait. 0: no delay, which uses more CPU."));
        to.add(FlushMode.DEFAULT);
        to.add(
                Setting.number(
                        "threads.data-shards",
                        "0",
                        "shards",
                        0,
                        ShardLayout.MAX_DATA_SHARDS,
                        "Number of shards that run the raft groups of queues, topics and transactions; each has a raft driver thread and an apply thread. 0: one per four cores, at most 8."));
        to.add(
                Setting.number(
                        "threads.peer-links",
                        "0",
                        "threads",
                        0,
                        PeerThreads.MAX_LINK_THREADS,
                        "Number of threads that encrypt and transfer bulk data between nodes. 0: one per four cores, at most 8."));
    }

    private static void addHeadSettings(ServerModules modules, List<Setting> to) {
        for (HeadFactory head : modules.heads()) {
            head.ports().forEach(port -> to.addAll(port.settings()));
            to.addAll(head.settings());
        }
        to.add(WebServerConfig.BODY_MAX_BYTES);
    }

    private static void addMemorySettings(List<Setting> to) {
        to.add(
                Setting.number(
                        "amqp.memory-watermark-percent",
                        "80",
                        "%",
                        10,
                        100,
                        "Publishers are blocked while live data exceeds this share of the usable heap (after a collection) or of direct buffer memory."));
    }

    private static void addJournalSettings(List<Setting> to) {
        to.add(
                Setting.number(
                        "journal.segment-bytes",
                        "64MiB",
                        "bytes",
                        16 << 20,
                        GIB,
                        "Size of one journal segment, a multiple of 4 KiB; fixed at the first start and reused by later starts."));
        to.add(
                Setting.number(
                        "memory.state-bytes",
                        "0",
                        "bytes",
                        0,
                        1024 * GIB,
                        "Heap for the stored state of all features together, such as instances, documents, keys and znodes. 0 means as much as fits the smallest heap in the cluster: about two thirds of a large one. Use the same value on all nodes."));
        to.add(
                Setting.number(
                        "disk.watermark-bytes",
                        "256MiB",
                        "bytes",
                        0,
                        1024 * GIB,
                        "Free disk space below which all writes are rejected, except those that free space."));
        to.add(
                Setting.number(
                        "disk.reserve-bytes",
                        "0",
                        "bytes",
                        0,
                        1024 * GIB,
                        "Free disk space above disk.watermark-bytes that messages may not use, so that all other writes continue. 0 means 1 % of the disk, but at most 2 GiB and at least two journal segments, plus up to 320 MiB on a disk above 1 GiB. On a disk below 768 MiB, up to half of the default watermark becomes the reserve."));
        to.add(
                Setting.number(
                        "disk.scrub-bytes-per-second",
                        "8MiB",
                        "bytes",
                        0,
                        GIB,
                        "Maximum rate at which the scrub reads sealed segments to find corruption; 0 turns it off."));
        to.add(
                Setting.number(
                        "disk.scrub-interval-seconds",
                        "86400",
                        "seconds",
                        1,
                        365 * 86_400,
                        "Minimum time between the starts of two passes of the scrub."));
        to.add(
                Setting.number(
                        "clock.gap-hold-seconds",
                        "86400",
                        "seconds",
                        0,
                        365 * 86_400,
                        "Time for which retention ignores a step of the clock, or a downtime, of more than an hour."));
    }

    private static void addBackupSettings(List<Setting> to) {
        to.add(
                Setting.of(
                        Type.PATH,
                        "backup.folder",
                        "",
                        "Directory for scheduled backups, preferably on another disk; empty: no scheduled backups."));
        to.add(
                Setting.of(
                        Type.LIST,
                        BACKUP_HOURS,
                        "2",
                        "Hours of the day for scheduled backups, 0 to 23, in the machine's time zone; a missed backup runs at the next start."));
        to.add(
                Setting.number(
                        "backup.keep",
                        "7",
                        "backups",
                        1,
                        10_000,
                        "Number of scheduled backups to retain; older backups of this node are deleted."));
        to.addAll(ArchiveSettings.ALL);
        to.addAll(IdentitySettings.ALL);
        to.addAll(ObjectStoreSettings.ALL);
    }

    private static void addTelemetrySettings(List<Setting> to) {
        to.add(
                Setting.of(
                        Type.TEXT,
                        "traces.otlp-endpoint",
                        "",
                        "URL of an OpenTelemetry collector that receives the node's traces by OTLP over HTTP, for example http://127.0.0.1:4318; the default path is /v1/traces. Empty: no tracing."));
        to.add(
                Setting.of(
                        Type.RATIO,
                        "traces.sample-ratio",
                        "0",
                        "Sampling ratio for messages and HTTP requests without a traceparent; with one, its sampled flag decides."));
        to.add(
                Setting.number(
                        "traces.max-spans",
                        "8192",
                        "spans",
                        64,
                        1 << 20,
                        "Maximum number of spans that are open or waiting for export; further spans are dropped and counted in mainstay_traces_lost_total."));
        to.add(
                Setting.number(
                        "metrics.max-series",
                        "20000",
                        "series",
                        1_000,
                        1_000_000,
                        "Maximum number of series of one metric that is labelled by topic, consumer group or route; further series are omitted and counted in mainstay_metrics_dropped_series."));
        to.add(BacklogTrend.WINDOW);
    }
}
