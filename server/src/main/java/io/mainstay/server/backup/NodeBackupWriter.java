package io.mainstay.server.backup;

import io.mainstay.common.NodeServices;
import io.mainstay.common.backup.BackupFrame;
import io.mainstay.common.backup.BackupFrameWriter;
import io.mainstay.common.backup.BackupHeader;
import io.mainstay.common.backup.CommitGate;
import io.mainstay.head.base.NodeBackup;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.DataGroupsMachine;
import io.mainstay.kernel.placement.GroupDirectory;
import io.mainstay.kernel.placement.KeyspaceGroupProvisioner;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.ConsistentCut;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.kernel.tier.TieredStorage;
import io.mainstay.platform.ObjectStore;
import io.mainstay.platform.Platform;
import io.mainstay.server.health.GroupContents;
import io.mainstay.server.objectstore.NodeTiering;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Writes a backup of the whole cluster, while clients are served as usual. Thread-safe.
///
/// ```
/// pin    each raft group at a source: this node if it is a voter, else the group's leader
/// cut    all logs at one instant, see ConsistentCut
/// copy   one source after the other, each log truncated to the cut
/// ```
/// The first two steps are retried during elections and moves.
public final class NodeBackupWriter implements NodeBackup, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeBackupWriter.class);

    private static final long CUT_TIMEOUT_SECONDS = 10;
    private static final long MIN_BACKOFF_MS = 200;

    private final Path directory;
    private final String node;
    private final String version;
    private final RaftGroups groups;
    private final Journal journal;
    private final Platform platform;
    private final PeerRpc rpc;
    private final ServiceRuntime runtime;
    private final GroupDirectory groupDirectory;
    private final DataGroupsMachine dataGroups;
    private final KeyspaceGroupProvisioner keyspace;
    private final GroupContents contents;
    private final NodeServices services;
    private final ConsistentCut cut;
    private final BackupSourceServer server;
    private final AtomicBoolean isWriting = new AtomicBoolean();

    /// The sources of the backup in progress.
    private final List<BackupSource> sources = new CopyOnWriteArrayList<>();

    private volatile boolean closed;

    /// Also serves this node's replicas to the backups of other nodes.
    public NodeBackupWriter(
            Path directory,
            String node,
            String version,
            RaftGroups groups,
            Journal journal,
            Platform platform,
            NodeServices services) {
        this.directory = directory;
        this.node = node;
        this.version = version;
        this.groups = groups;
        this.journal = journal;
        this.platform = platform;
        this.rpc = services.get(PeerRpc.class);
        this.runtime = services.get(ServiceRuntime.class);
        this.groupDirectory = services.get(GroupDirectory.class);
        this.dataGroups = services.get(DataGroupsMachine.class);
        this.keyspace = services.get(KeyspaceGroupProvisioner.class);
        this.services = services;
        this.contents = GroupContents.of(services);
        this.cut = new ConsistentCut(runtime, rpc, services.get(CommitGate.class), platform);
        this.server = new BackupSourceServer(rpc, platform, ids -> pinLocally(ids, null));
        runtime.every(BackupSourceServer.LEASE_TIME.dividedBy(6), this::renewLeases);
    }

    @Override
    public void write(
            OutputStream to, boolean allowsPartial, Consumer<@Nullable IOException> onDone) {
        platform.threads()
                .start(
                        "mainstay-backup",
                        () -> {
                            IOException failure = null;
                            try {
                                write(to, allowsPartial, true);
                            } catch (IOException e) {
                                failure = e;
                            } catch (RuntimeException | Error e) {
                                LOG.error("Backup failed", e);
                                failure = new IOException("Backup failed: " + e, e);
                            }
                            onDone.accept(failure);
                        });
    }

    /// Writes one backup and returns when it is complete.
    ///
    /// @param needsHold false if the caller protects the objects of tiered storage
    void write(OutputStream to, boolean allowsPartial, boolean needsHold) throws IOException {
        write(to, new BackupGroupSelector(contents, platform.clock(), allowsPartial), needsHold);
    }

    /// Writes a backup that omits no raft group, not even an empty one, whose log could not be
    /// continued. The caller protects the objects of tiered storage.
    public void writeBase(OutputStream to) throws IOException {
        write(to, new BackupGroupSelector(contents, platform.clock(), false).omittingNone(), false);
    }

    public ConsistentCut cuts() {
        return cut;
    }

    private void write(OutputStream to, BackupGroupSelector selector, boolean needsHold)
            throws IOException {
        groups.requireLoaded();
        if (isWriting.getAndSet(true)) {
            throw new IOException("a backup of this node is already in progress");
        }
        try {
            Plan plan = prepareWithRetries(selector);
            BackupFrameWriter frames = new BackupFrameWriter(to);
            // The replicas of other nodes may have segments too.
            Optional<ObjectStore> tier =
                    services.find(ObjectStore.class)
                            .filter(
                                    _ ->
                                            sources.size() > 1
                                                    || services.get(TieredStorage.class)
                                                            .hasSegments());
            Optional<BackupHold> hold =
                    tier.filter(_ -> needsHold)
                            .map(
                                    store ->
                                            new BackupHold(
                                                    store,
                                                    groups.clusterId(),
                                                    platform.random().nextLong()));
            String holdWarning =
                    hold.map(
                                    each ->
                                            each.place(
                                                    platform.clock().wallMs(),
                                                    services.get(NodeTiering.class).holdTime()))
                            .orElse("");
            BackupHeader header = header(plan, tier.isPresent(), holdWarning);
            if (!header.warning().isEmpty()) {
                LOG.warn("{}", header.warning());
            }
            frames.write(BackupFrame.Type.HEAD, header.encode());
            try {
                for (BackupSource source : sources) {
                    source.writeTo(frames, plan.ends);
                    source.close();
                }
                frames.write(BackupFrame.Type.END);
            } catch (IOException e) {
                hold.ifPresent(BackupHold::release);
                frames.abort(e);
                throw e;
            }
            LOG.info("Backup written from the replicas on {} of the nodes", sources.size());
        } finally {
            closeSources();
            isWriting.set(false);
        }
    }

    /// @param isAlone whether this node was the only one, so that a restore keeps its voters
    private record Plan(
            Map<Integer, Long> ends,
            boolean isAlone,
            String warning,
            SingleGroupConversion conversion) {}

    private Plan prepareWithRetries(BackupGroupSelector selector) throws IOException {
        long deadline = platform.clock().nanoTime() + BackupWaits.TIMEOUT.toNanos();
        for (long backoffMs = MIN_BACKOFF_MS; ; backoffMs += MIN_BACKOFF_MS) {
            try {
                return prepare(selector);
            } catch (IOException e) {
                closeSources();
                if (closed || platform.clock().nanoTime() - deadline >= 0) {
                    throw e;
                }
                LOG.info("Retrying the start of a backup: {}", e.getMessage());
            }
            // Backups that several nodes start together end each other's pauses.
            BackupWaits.sleep(backoffMs + platform.random().nextLong(MIN_BACKOFF_MS));
        }
    }

    private boolean isAlone() {
        return groups.isStandalone() && rpc.transport().others().isEmpty();
    }

    private boolean hasLeader(int group) {
        return groupDirectory.leader(group) >= 0;
    }

    private Plan prepare(BackupGroupSelector selector) throws IOException {
        boolean isAlone = isAlone();
        DataGroups intent = dataGroups.view();
        NodeIdentity identity = NodeIdentity.read(platform.disk());
        List<Integer> omitted =
                isAlone ? List.of() : selector.selectOmitted(intent, this::hasLeader);
        List<String> omittedContents = selector.contentsOf(intent, omitted);
        List<Integer> singles = selector.usedSingleGroups(rpc.transport().others());
        SingleGroupConversion conversion =
                SingleGroupConversion.of(
                        isAlone ? List.of() : selector.selectSingleGroups(singles, this::hasLeader),
                        intent.lastId());

        Set<Integer> all = new TreeSet<>(intent.ids());
        omitted.forEach(all::remove);
        all.addAll(conversion.newIds().keySet());
        groups.hosted().stream()
                .filter(group -> isAlone || !group.info().isPlaced())
                .forEach(group -> all.add(group.id()));
        if (!isAlone) {
            // A pinned replica cannot catch up with a snapshot.
            BackupWaits.catchUp(
                    groups.hosted().stream()
                            .filter(group -> all.contains(group.id()) && runtime.isServing(group))
                            .toList());
        }
        List<Integer> restored = all.stream().map(conversion::rename).toList();
        pinSources(all, isAlone ? identity : identity.hosting(intent.initialCount(), restored));

        Map<Integer, Long> ends;
        if (isAlone) {
            // A fenced group has no leader, but no other replica either.
            all.removeIf(id -> groups.group(id).status().role() == RaftGroup.Role.FENCED);
            ends = takeCut(all);
        } else {
            ends = takeCut(all);
            BackupWaits.catchUp(List.of(groups.meta()));
        }
        if (isAlone != isAlone()
                || (keyspace.exists() && !identity.hasKeyspace())
                || !dataGroups.view().ids().equals(intent.ids())
                || dataGroups.view().lastId() != intent.lastId()
                || !selector.contentsOf(intent, omitted).equals(omittedContents)
                || !NodeIdentity.read(platform.disk()).equals(identity)) {
            throw new IOException("The nodes or data groups of the cluster have just changed");
        }
        List<Integer> omittedSingles = singles.stream().filter(id -> !all.contains(id)).toList();
        return new Plan(
                ends,
                isAlone,
                selector.describe(intent, omitted, omittedSingles, rpc.transport()::displayName),
                conversion);
    }

    private void pinSources(Set<Integer> all, NodeIdentity restored) throws IOException {
        Set<Integer> local = new TreeSet<>();
        Map<Integer, Set<Integer>> byLeader = new TreeMap<>();
        for (int id : all) {
            RaftGroup replica = groups.find(id);
            if (replica != null && runtime.isServing(replica)) {
                local.add(id);
            } else {
                byLeader.computeIfAbsent(groupDirectory.leader(id), _ -> new TreeSet<>()).add(id);
            }
        }
        if (byLeader.containsKey(-1)) {
            throw new IOException(
                    "Cannot back up raft groups %s: they have no leader; see 'mainstay cluster status --groups'"
                            .formatted(byLeader.get(-1)));
        }
        sources.add(pinLocally(local, restored));
        for (var leader : byLeader.entrySet()) {
            sources.add(
                    new RemoteBackupSource(
                            rpc, leader.getKey(), platform.random().nextLong(), leader.getValue()));
        }
    }

    private BackupSource pinLocally(Set<Integer> ids, @Nullable NodeIdentity restored)
            throws IOException {
        return new LocalBackupSource(
                groups, new ReplicaExporter(directory, journal, Set.copyOf(ids), restored));
    }

    private Map<Integer, Long> takeCut(Set<Integer> ids) throws IOException {
        var ends = cut.take(ids, groupDirectory.nodes().keySet());
        return BackupWaits.await(
                "the leaders of the raft groups",
                () -> ends.get(CUT_TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }

    private void renewLeases() {
        for (BackupSource source : sources) {
            if (source instanceof RemoteBackupSource remote) {
                remote.renew();
            }
        }
    }

    private void closeSources() throws IOException {
        while (!sources.isEmpty()) {
            sources.removeLast().close();
        }
    }

    private BackupHeader header(Plan plan, boolean isTiered, String holdWarning) {
        List<Integer> damaged =
                groups.segments().acceptedDamage().stream()
                        .filter(services.get(DataGroupsMachine.class).view().ids()::contains)
                        .toList();
        String damageWarning =
                damaged.isEmpty()
                        ? ""
                        : "Raft groups %s may have corrupt messages, which an operator has accepted."
                                .formatted(damaged);
        return new BackupHeader(
                Instant.ofEpochMilli(platform.clock().wallMs())
                        .truncatedTo(ChronoUnit.SECONDS)
                        .toString(),
                node,
                version,
                groups.clusterId(),
                sources.stream().mapToInt(each -> each.size().segmentBytes()).max().orElseThrow(),
                sources.stream().mapToLong(each -> each.size().bytes()).sum(),
                plan.isAlone,
                ((plan.warning + " " + holdWarning).strip() + " " + damageWarning).strip(),
                plan.conversion.newIds(),
                isTiered);
    }

    @Override
    public void close() {
        closed = true;
        server.close();
    }
}
