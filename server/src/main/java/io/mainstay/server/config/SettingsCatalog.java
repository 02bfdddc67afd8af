package io.mainstay.server.config;

import io.mainstay.common.Check;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.Setting.Type;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.web.WebServerConfig;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.server.house.ServerModules;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The table of every key of a house: the node's own, and what its parts declare. The reference page is made from it.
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

    /// Those of the program.
    public static SettingsCatalog mainstay() {
        return MAINSTAY;
    }

    /// Every key has one owner.
    public static SettingsCatalog of(ServerModules modules) {
        List<Setting> settings = new ArrayList<>();
        addNodeSettings(settings);
        addHeadSettings(modules, settings);
        addClusterSettings(settings);
        addMemorySettings(settings);
        addJournalSettings(settings);
        addBackupSettings(settings);
        modules.domains().forEach(domain -> settings.addAll(domain.settings()));
        addTraceSettings(settings);
        Map<String, Setting> byKey = new LinkedHashMap<>();
        for (Setting setting : settings) {
            Setting duplicate = byKey.putIfAbsent(setting.key(), setting);
            Check.that(duplicate == null, "two parts declare %s", setting.key());
        }
        return new SettingsCatalog(modules, byKey);
    }

    public ServerModules modules() {
        return modules;
    }

    /// In the order of the reference page.
    public List<Setting> all() {
        return List.copyOf(byKey.values());
    }

    /// Every port that something can listen on.
    List<HeadPort> ports() {
        return modules.heads().stream().flatMap(head -> head.ports().stream()).toList();
    }

    public @Nullable Setting find(String key) {
        return byKey.get(key);
    }

    /// The known key that is nearest to `misspelled`, if one is near enough to be meant.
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
                        "Any node of a cluster, as HOST:PORT, that an empty data directory joins; the same as --join."));
        to.add(
                Setting.of(
                        Type.TEXT,
                        "cluster.token",
                        "",
                        "What mainstay cluster invite printed; the same as --token."));
        to.add(
                Setting.of(
                        Type.LIST,
                        "cluster.nodes",
                        "",
                        "Nodes that start together and are to be one cluster, each as HOST or HOST:PORT; the same list on all of them."));
        to.add(
                Setting.of(
                        Type.TEXT,
                        "cluster.secret",
                        "",
                        "What the nodes of cluster.nodes know each other by until they have certificates: 20 characters or more that nobody guesses."));
        to.add(
                Setting.of(
                        Type.TEXT,
                        "cluster.address",
                        "",
                        "Name or address at which the other nodes reach this one, with or without a port; empty: the one that reaches them."));
        to.add(
                Setting.of(
                        Type.TEXT,
                        "cluster.zone",
                        "",
                        "What fails together with this node, as a rack or an availability zone: votes are spread over zones where there are more nodes than votes."));
        to.add(
                Setting.of(
                        Type.SWITCH,
                        "cluster.replicas",
                        "true",
                        "Whether this node gets copies of what queues, topics and transactions hold. The first three nodes of a cluster can have them; what a node has it keeps."));
        to.add(
                Setting.number(
                        "cluster.copy-bytes-per-second",
                        "64MiB",
                        "bytes",
                        1 << 20,
                        1024 * GIB,
                        "The most that this node takes each second of what queues on other nodes hold, while it gets its copy."));
        to.add(
                Setting.number(
                        "peer.port",
                        "7000",
                        "",
                        0,
                        65_535,
                        "Port for the other nodes of a cluster; closed until somebody is invited."));
        to.add(
                Setting.of(
                        Type.SWITCH,
                        "peer.enabled",
                        "true",
                        "Whether this node may have others; false: it invites nobody."));
    }

    private static void addNodeSettings(List<Setting> to) {
        to.add(
                Setting.of(
                        Type.PATH,
                        "data.dir",
                        "mainstay-data",
                        "Directory of everything the node keeps; one node per directory."));
        to.add(
                Setting.of(
                        Type.TEXT,
                        "node.id",
                        "node-1",
                        "Name of this node in logs, metrics and the console."));
        to.add(
                Setting.of(
                        Type.TEXT,
                        "bind",
                        "127.0.0.1",
                        "Address that the heads listen on; beyond loopback users are needed."));
        to.add(
                Setting.of(
                        Type.PATH,
                        "tls.certificate",
                        "",
                        "PEM file with the certificate chain; with tls.key it turns TLS on."));
        to.add(Setting.of(Type.PATH, "tls.key", "", "PEM file with the private key, as PKCS #8."));
        to.add(
                Setting.choice(
                        "log.format",
                        "auto",
                        List.of("auto", "text", "json"),
                        "Form of the log; auto is text on a terminal and JSON otherwise."));
        to.add(
                Setting.choice(
                        "log.level",
                        "info",
                        List.of("error", "warn", "info", "debug", "trace"),
                        "How much the node logs of itself."));
        to.add(
                Setting.number(
                        "groups.data",
                        "8",
                        "raft groups",
                        1,
                        64,
                        "Number of raft groups that hold queues; fixed at the first start, and later starts go on with it."));
        to.add(
                Setting.number(
                        "journal.commit-delay-us",
                        Long.toString(RaftGroups.DEFAULT_COMMIT_DELAY.toNanos() / 1_000),
                        "µs",
                        0,
                        10_000,
                        "While many changes are under way, of one client or of several, each may wait so long for others, to share a sync; one or two at a time never wait. 0: nobody does, which takes more processor time."));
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
                        "Publishers are blocked while more than this share is needed of the heap's old generation after a collection, or of the memory for buffers."));
    }

    private static void addJournalSettings(List<Setting> to) {
        to.add(
                Setting.number(
                        "journal.segment-bytes",
                        "64MiB",
                        "bytes",
                        16 << 20,
                        GIB,
                        "Size of one journal file, a multiple of 4 KiB; fixed at the first start, and later starts go on with it."));
        to.add(
                Setting.number(
                        "disk.watermark-bytes",
                        "256MiB",
                        "bytes",
                        0,
                        1024 * GIB,
                        "Free disk space below which writes are refused."));
    }

    private static void addBackupSettings(List<Setting> to) {
        to.add(
                Setting.of(
                        Type.PATH,
                        "backup.folder",
                        "",
                        "Folder into which the node makes backups by itself, best on another disk; empty: it makes none."));
        to.add(
                Setting.of(
                        Type.LIST,
                        BACKUP_HOURS,
                        "2",
                        "Hours of the day at which it makes one, 0 to 23, in the time zone of the machine; one that was missed is made at the next start."));
        to.add(
                Setting.number(
                        "backup.keep",
                        "7",
                        "backups",
                        1,
                        10_000,
                        "How many backups stay in the folder; older ones of this node are deleted."));
    }

    private static void addTraceSettings(List<Setting> to) {
        to.add(
                Setting.of(
                        Type.TEXT,
                        "traces.otlp-endpoint",
                        "",
                        "URL of an OpenTelemetry collector that takes the node's own traces by OTLP over HTTP, as http://127.0.0.1:4318; without a path /v1/traces is added, and without a URL nothing is traced."));
        to.add(
                Setting.of(
                        Type.RATIO,
                        "traces.sample-ratio",
                        "0",
                        "Share of messages and HTTP requests without a traceparent that are traced; with one, its flag decides."));
        to.add(
                Setting.number(
                        "traces.max-spans",
                        "8192",
                        "spans",
                        64,
                        1 << 20,
                        "Spans that are open or wait for the collector; beyond that nothing more is traced, which mainstay_traces_lost_total counts."));
    }
}
