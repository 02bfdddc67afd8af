package io.mainstay.kernel.cluster;

import static io.mainstay.kernel.cluster.MemberCommandSubmitter.requireSuccess;

import io.mainstay.common.Check;
import io.mainstay.common.NodeOutage;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.peer.PeerCalls;
import io.mainstay.kernel.peer.PeerThreads;
import io.mainstay.kernel.peer.TcpPeerLink;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.NodeRoles;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Secrets;
import io.mainstay.platform.Threads;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// Manages this node's membership in its cluster and its connections to the other nodes.
///
/// A standalone node has a link (the TCP transport between nodes, [TcpPeerLink]) with no peers and
/// no listener. [#invite] opens the peer port at run time.
///
/// ```
/// open → join (if configured) → the raft groups are opened with the link → connect → onStarted
/// ```
public final class ClusterManager implements ImpairmentFailover.Nodes, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterManager.class);

    /// The lifetime of a join token.
    public static final Duration TOKEN_TTL = Duration.ofHours(1);

    private static final Duration TICK_INTERVAL = Duration.ofSeconds(1);

    /// Replaces the address of the source's node in the membership record of a drill.
    private static final String DRILL_ADDRESS = "127.0.0.1:0";

    private final Platform platform;
    private final TcpPeerLink link;
    private final MembersMachine machine = new MembersMachine();
    private final String release;
    private final String name;
    private final boolean peersEnabled;
    private final boolean isDrill;
    private final BootstrapEndpoint bootstrapEndpoint = new BootstrapEndpoint(machine);
    private final NodeKeyManager keys;
    private final CaManager caManager;
    private final MemoryTree memory;
    private final OwnMemberPublisher ownMember;
    private final OutageDetector outages;
    private volatile LeaderFitness fitness = LeaderFitness.ALL;
    private volatile Supplier<DataGroups> intent =
            () -> {
                throw new Check.InvariantViolation("no placement is set");
            };
    private volatile FeatureGate features = FeatureGate.at(FormatLevel.MINIMUM);
    private Supplier<Set<Integer>> dead = Set::of;
    private volatile PeerAddressBook addressBook;
    private @Nullable SeedNodes seedNodes;
    private @Nullable InetSocketAddress listening;
    private @Nullable RaftGroups groups;
    private @Nullable MemberCommandSubmitter commands;
    private @Nullable VoterReconciler voterReconciler;
    private Threads.@Nullable Handle ticker;
    private final CompletableFuture<String> removed = new CompletableFuture<>();
    private final AtomicBoolean seedJoinsEnabled = new AtomicBoolean();

    private ClusterManager(
            Platform platform,
            String name,
            String release,
            boolean peersEnabled,
            PeerThreads threads,
            MemoryTree memory)
            throws IOException {
        this.memory = memory;
        this.peersEnabled = peersEnabled;
        this.platform = platform;
        this.name = name;
        this.release = release;
        this.ownMember = new OwnMemberPublisher(this, release, memory);
        this.isDrill = ClusterDirectory.isDrill(platform.disk());
        this.addressBook =
                isDrill ? new PeerAddressBook("", Map.of()) : PeerAddressBook.read(platform.disk());
        this.link = new TcpPeerLink(platform.threads(), threads);
        this.keys = new NodeKeyManager(platform, link, bootstrapEndpoint);
        this.caManager = new CaManager(machine, keys, link.calls(), this::commands, this::runAsync);
        this.outages =
                new OutageDetector(
                        new OutageDetector.Topology(
                                () -> groups().nodeId(),
                                link::peers,
                                () -> groups().meta().status().voters(),
                                link::silentMs),
                        link.calls(),
                        platform.clock());
        CaRotation.serve(link.calls(), keys);
        link.joinCalls()
                .serve(
                        CallKind.CLUSTER,
                        (anonymous, request) -> bootstrapEndpoint.onRequest(request));
    }

    /// Loads the cluster state that is stored in the data directory.
    ///
    /// @param name the node name that the operator configured; empty for none
    /// @param release the user-visible version of this program
    /// @param peersEnabled whether other nodes may be invited
    /// @param memory is kept informed of the other nodes' heaps
    public static ClusterManager open(
            Platform platform,
            String name,
            String release,
            boolean peersEnabled,
            PeerThreads threads,
            MemoryTree memory)
            throws IOException {
        ClusterManager cluster =
                new ClusterManager(platform, name, release, peersEnabled, threads, memory);
        cluster.keys.load();
        return cluster;
    }

    /// Joins a cluster if necessary, and returns the configuration with which to open the raft
    /// groups.
    ///
    /// A node with an empty data directory sends one join request to `to`. A node that is already a
    /// member just starts, so the same command line works in both cases.
    ///
    /// @param to the member to join through; if null, the node bootstraps its own cluster or stays
    ///     in its current one
    /// @param seeds the seed nodes with which an empty node forms a cluster if `to` is null; blocks
    ///     until they respond. A node that is already a member lets them join
    /// @param own the address at which other nodes reach this one, see [#address]
    /// @param base the node's configuration
    /// @param replicas whether the node hosts replicas of data groups
    /// @throws IOException with a user-facing message
    public RaftGroupsConfig join(
            @Nullable JoinTarget to,
            @Nullable SeedNodes seeds,
            AdvertisedPeerAddress own,
            RaftGroupsConfig base,
            boolean replicas)
            throws IOException {
        if (ClusterDirectory.wasRemoved(platform.disk())) {
            throw new IOException(MembershipCheck.REMOVED_MESSAGE);
        }
        Boolean bootstrapped = RaftGroups.hasBootstrapped(platform);
        seedNodes = seeds;
        bootstrapEndpoint.setSeedNodes(seeds);
        if (bootstrapped == null && to != null) {
            return join(to, own.resolveFor(to), base, replicas);
        }
        if (bootstrapped == null && seeds != null) {
            return discoverOrBootstrap(seeds, base, replicas);
        }
        if (bootstrapped == null && ClusterJoiner.isPending(platform)) {
            throw new IOException(
                    "This data directory has an unfinished cluster join: restart with --join and --token, or empty the directory");
        }
        if (to != null && ClusterDirectory.hasOwnCluster(platform)) {
            throw new IOException(
                    "This data directory holds its own cluster, whose users, services and queues cannot be merged into another one: start the node"
                            + " without --join, or with an empty directory (--data)");
        }
        bootstrapEndpoint.setState(SeedStatus.State.STARTING, "");
        updateOwnAddress(
                seeds == null
                        ? own
                        : new AdvertisedPeerAddress(
                                seeds.own(), PeerAddressBook.parseAddress(seeds.own()).getPort()));
        return base;
    }

    /// Keeps a node that is the only member of its cluster from serving beside another cluster of the
    /// seed nodes. Call after [#join].
    ///
    /// @throws IOException with a user-facing message
    public void requireOnlyCluster() throws IOException {
        SeedNodes seeds = seedNodes;
        if (seeds == null || !peerIds().isEmpty() || !NodeIdentity.exists(platform.disk())) {
            return;
        }
        String cluster = NodeIdentity.read(platform.disk()).clusterId();
        // Each node listens before it asks, so that at least one of two finds the other.
        bootstrapEndpoint.setState(SeedStatus.State.STARTING, cluster);
        synchronized (this) {
            keys.ensureTemporaryKeys();
            listen(seeds.own());
        }
        new SeedDiscovery(seeds)
                .requireNoOtherCluster(cluster, ClusterDirectory.hasAlwaysBeenAlone(platform));
    }

    /// Joins the cluster of the seed nodes, or bootstraps it.
    private synchronized RaftGroupsConfig discoverOrBootstrap(
            SeedNodes seeds, RaftGroupsConfig base, boolean replicas) throws IOException {
        keys.ensureTemporaryKeys();
        listen(seeds.own());
        AtomicReference<RaftGroupsConfig> joined = new AtomicReference<>();
        if (new SeedDiscovery(seeds)
                .discoverAndJoin(to -> joined.set(join(to, seeds.own(), base, replicas)))) {
            bootstrapEndpoint.setState(SeedStatus.State.STARTING, "");
            return Check.present(joined.get(), "no join result");
        }
        bootstrapEndpoint.setState(SeedStatus.State.STARTING, "");
        addressBook = new PeerAddressBook(seeds.own(), Map.of());
        addressBook.write(platform.disk());
        return base;
    }

    /// Stores the new address if the operator has changed it.
    private void updateOwnAddress(AdvertisedPeerAddress wanted) throws IOException {
        if (addressBook.own().isEmpty() && seedNodes == null || wanted.host().isEmpty()) {
            return;
        }
        String own = wanted.withDefaultPort(wanted.host());
        if (!own.equals(addressBook.own()) && wanted.port() != 0) {
            addressBook = addressBook.withOwn(own);
            addressBook.write(platform.disk());
        }
    }

    private RaftGroupsConfig join(
            JoinTarget to, String own, RaftGroupsConfig base, boolean replicas) throws IOException {
        RaftGroupsConfig joined =
                ClusterJoiner.join(
                        platform, to, name, own, release, memory.heapBytes(), base, replicas, null);
        addressBook = PeerAddressBook.read(platform.disk());
        keys.load();
        Check.that(keys.hasKeys(), "no keys after joining");
        return joined;
    }

    /// Sets this node's failure zone. Call before [#onStarted].
    public void setZone(String name) {
        ownMember.setZone(name);
    }

    /// Call before [#onStarted].
    public void setRoles(NodeRoles configured) {
        ownMember.setRoles(configured);
    }

    /// Whether this node is a [drill][ClusterDirectory#DRILL]. Its stored members are the nodes of its
    /// source, so it connects to none of them.
    public boolean isDrill() {
        return isDrill;
    }

    /// Returns the link to pass to [RaftGroups#open].
    public TcpPeerLink link() {
        return link;
    }

    /// Returns the membership state machine, which runs in `meta`.
    public MembersMachine machine() {
        return machine;
    }

    /// Returns a future that completes with a user-facing message when this node is removed from
    /// its cluster. The node must then stop, and cannot be restarted.
    public CompletableFuture<String> removed() {
        return removed;
    }

    /// Returns the other nodes, also before `meta` is replayed.
    public Set<Integer> peerIds() {
        return addressBook.others().keySet();
    }

    /// Lists the unreachable nodes for a message. Empty if there are none.
    public synchronized String describeUnreachable() {
        return addressBook.describe(node -> !link.isConnected(node));
    }

    /// Returns when this node's peer certificate expires, or null if it has none. The certificate
    /// is renewed automatically before then.
    public @Nullable Instant certificateExpiry() {
        return keys.certificateExpiry();
    }

    /// Returns the interface for calling other nodes and serving their calls.
    public PeerCalls calls() {
        return link.calls();
    }

    /// Returns this node's view of the members. Empty if the node has always been standalone.
    @Override
    public ClusterMembers members() {
        return machine.members();
    }

    /// Returns a node's configured name, or its id if it has none.
    public String nameOf(int node) {
        return members().nameOf(node);
    }

    /// Returns the name of a node for logs and messages.
    @Override
    public String displayName(int node) {
        return link.displayName(node);
    }

    public OutageDetector outages() {
        return outages;
    }

    /// Sets the policy that decides which nodes may lead raft groups. Call before [#onStarted].
    public synchronized void setLeaderFitness(LeaderFitness byNode) {
        fitness = byNode;
    }

    /// Sets the source of the intended placement. Call before [#onStarted].
    public synchronized void setPlacementIntent(Supplier<DataGroups> source, FeatureGate gate) {
        intent = source;
        features = gate;
        ownMember.setFeatures(gate);
    }

    /// See [DataGroups#minReplicas].
    public int minReplicas() {
        return intent.get().minReplicas(features);
    }

    /// Sets the source of the nodes whose votes should move to others. Call before [#onStarted].
    public synchronized void setDeadNodes(Supplier<Set<Integer>> source) {
        dead = source;
    }

    /// Returns this node's name. Call once `meta` is replayed.
    public String name() {
        int self = groups().nodeId();
        return name.isEmpty() ? members().defaultNameOf(self) : name;
    }

    /// Whether a node is reachable, as far as this node knows.
    @Override
    public boolean isReachable(int node) {
        return link.isConnected(node);
    }

    /// Whether clients may be sent to another node: it [has started][#hasStarted], and has no outage.
    public boolean isServing(int node) {
        return hasStarted(node) && outages.outageOf(node) == NodeOutage.NONE;
    }

    /// Whether another node is reachable and has opened its client ports. A starting node is
    /// reachable long before that.
    public boolean hasStarted(int node) {
        return isReachable(node)
                && members().byNode().get(node) instanceof ClusterMember member
                && fitness.hasStarted(member);
    }

    /// Starts connecting to the other nodes. Called when the raft groups are open but not yet
    /// started.
    ///
    /// @throws IOException if the peer port is in use
    public synchronized void connect(RaftGroups opened) throws IOException {
        groups = opened;
        link.setNodeNames(addressBook.names());
        link.connect(addressBook.addresses());
        if (!addressBook.own().isEmpty()) {
            keys.ensureTemporaryKeys();
            listen(addressBook.own());
        }
        MembershipCheck membershipCheck =
                new MembershipCheck(platform.disk(), link, keys, machine, opened, removed);
        ticker =
                platform.threads()
                        .every(
                                "mainstay-cluster",
                                TICK_INTERVAL,
                                () -> tick(opened, membershipCheck));
    }

    private void tick(RaftGroups opened, MembershipCheck membershipCheck) {
        PeerAddressBook known;
        VoterReconciler reconciler;
        synchronized (this) {
            known = addressBook;
            reconciler = voterReconciler;
        }
        membershipCheck.tick(known.others());
        ownMember.followSmallestPeer(opened.nodeId());
        // Renew even before the raft groups are served: peers reject a node whose certificate
        // expired while it was down.
        keys.renew(machine.members(), opened);
        if (reconciler != null) {
            reconciler.reconcile();
            caManager.rotateIfExpiring(opened);
            enableSeedJoins(opened);
            ownMember.republishIfOutdated(opened.nodeId());
        } else if (!known.others().isEmpty()) {
            // The start may be waiting for leaders that joined while this node was down.
            opened.meta().awaitReadable(this::onMembersChanged, _ -> {});
        }
    }

    /// Peers must present a certificate of the cluster.
    private synchronized void listen(String own) throws IOException {
        InetSocketAddress bind = PeerAddressBook.bindAddress(own, seedNodes != null);
        if (!bind.equals(listening)) {
            link.listen(bind);
            listening = bind;
            LOG.info("Listening for other nodes at {}", own);
        }
    }

    /// Publishes this node's addresses to the cluster, and starts reconciling the voters of the
    /// groups that it leads. Called once the raft groups are served.
    ///
    /// @param listeners the client listeners: `host:port` by protocol name
    public synchronized void onStarted(Map<String, String> listeners) {
        RaftGroups opened = groups();
        ownMember.setListeners(listeners);
        commands = new MemberCommandSubmitter(opened.meta(), machine);
        machine.addListener(this::onMembersChanged);
        onMembersChanged();
        SeedNodes seeds = seedNodes;
        bootstrapEndpoint.enableJoins(
                new JoinHandler(
                        opened,
                        machine,
                        intent,
                        commands,
                        memory,
                        platform.clock(),
                        this::runAsync,
                        seeds == null ? null : seeds.secret()));
        voterReconciler =
                new VoterReconciler(
                        opened,
                        machine,
                        link,
                        fitness,
                        intent,
                        this::minReplicas,
                        dead,
                        platform.clock());
        if (!addressBook.own().isEmpty()) {
            ownMember.publishStart(addressBook.own());
        } else if (isDrill && members().byNode().containsKey(opened.nodeId())) {
            ownMember.publishStart(DRILL_ADDRESS);
        }
    }

    /// Announces the listeners that are open now. They replace those of [#onStarted].
    public void setListeners(Map<String, String> listeners) {
        ownMember.setListeners(listeners);
    }

    /// Whether `meta` has this node's roles. A join does not carry them.
    public boolean areRolesPublished(int self) {
        return ownMember.areRolesPublished(self);
    }

    /// Lets nodes that know the shared secret join. Retried every second until it succeeds.
    private void enableSeedJoins(RaftGroups opened) {
        if (seedNodes == null || seedJoinsEnabled.getAndSet(true)) {
            return;
        }
        caManager
                .ensureCa(opened, () -> listen(address()))
                .thenCompose(ca -> ownMember.publish(address()))
                .whenComplete(
                        (result, failure) -> {
                            if (failure == null) {
                                bootstrapEndpoint.setState(
                                        SeedStatus.State.MEMBER, opened.clusterId());
                            } else {
                                LOG.debug("Cannot accept joins yet", failure);
                                seedJoinsEnabled.set(false);
                            }
                        });
    }

    /// Runs a task that is too slow for the threads that deliver change notifications.
    private void runAsync(Runnable task) {
        platform.threads().startVirtual("mainstay-cluster-work", task);
    }

    /// The admin API opens before [#onStarted].
    private synchronized boolean isStarting() {
        return commands == null;
    }

    private static <T> CompletableFuture<T> rejectWhileStarting() {
        return CompletableFuture.failedFuture(
                new IOException("This node is starting: retry when it is ready."));
    }

    RaftGroups groups() {
        return Check.present(groups, "raft groups are not open");
    }

    synchronized MemberCommandSubmitter commands() {
        return Check.present(commands, "the node is starting");
    }

    /// Called on the apply thread when a member was added, removed or changed its address.
    private void onMembersChanged() {
        RaftGroups opened = groups;
        ClusterMembers now = machine.members();
        if (opened == null || isDrill || now.byNode().isEmpty()) {
            return;
        }
        // File and network I/O must not run on the apply thread.
        link.setNodeNames(now.names());
        runAsync(this::saveAddressBook);
    }

    private synchronized void saveAddressBook() {
        // Read under the lock: tasks may acquire it in a different order than they were started in.
        ClusterMembers now = machine.members();
        Map<Integer, String> others = now.peerAddressesOf(groups().nodeId());
        PeerAddressBook fresh = new PeerAddressBook(addressBook.own(), others, now.names());
        if (fresh.equals(addressBook)) {
            return;
        }
        addressBook = fresh;
        link.connect(fresh.addresses());
        try {
            fresh.write(platform.disk());
        } catch (IOException e) {
            LOG.warn("Cannot save the addresses of the other nodes: {}", e.toString());
        }
    }

    /// Creates a join token for one more node, and opens the peer port if necessary.
    ///
    /// @param own the `host:port` at which the new node reaches this one. Ignored, and may be
    ///     empty, if this node already has peers
    /// @return the join token; a failure carries a user-facing message
    public CompletableFuture<String> invite(String own) {
        if (isStarting()) {
            return rejectWhileStarting();
        }
        if (isDrill) {
            return CompletableFuture.failedFuture(
                    new IOException("This node cannot invite other nodes: it is a drill."));
        }
        if (!peersEnabled) {
            return CompletableFuture.failedFuture(
                    new IOException("This node cannot invite other nodes: peer.enabled is false."));
        }
        try {
            byte[] secret = Secrets.bytes(JoinToken.SECRET_BYTES);
            String address = prepareOwnAddress(own);
            RaftGroups opened = groups();
            long expiryMs = opened.meta().timeMs() + TOKEN_TTL.toMillis();
            return caManager
                    .ensureCa(opened, () -> listen(address()))
                    .thenCompose(
                            ca ->
                                    ownMember
                                            .publish(address)
                                            .thenCompose(result -> invite(secret, expiryMs))
                                            .thenApply(
                                                    invited -> JoinToken.of(ca, secret).encode()));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /// Returns the `host:port` at which other nodes reach this one. Empty if it has always been
    /// standalone.
    public synchronized String address() {
        return addressBook.own();
    }

    private CompletableFuture<ClusterMember> invite(byte[] secret, long expiryMs) {
        return requireSuccess(
                commands().submit(new MemberCommand.Invite(JoinToken.hash(secret), expiryMs)));
    }

    /// Returns this node's address. It changes to `own` only while there are no peers, which would
    /// lose contact otherwise.
    private synchronized String prepareOwnAddress(String own) throws IOException {
        if (own.isEmpty() && addressBook.own().isEmpty()) {
            throw new IOException(
                    "Specify the address at which other nodes reach this node: --address HOST.");
        }
        if (!own.isEmpty() && !own.equals(addressBook.own()) && link.peers().isEmpty()) {
            PeerAddressBook fresh = addressBook.withOwn(own);
            fresh.write(platform.disk());
            addressBook = fresh;
        }
        return addressBook.own();
    }

    /// Removes a node from the cluster, see [MemberCommand.LeaveIfRedundant].
    public CompletableFuture<ClusterMember> remove(int node, boolean mayLoseData) {
        return isStarting()
                ? rejectWhileStarting()
                : requireSuccess(commands().submit(MemberCommand.leave(node, !mayLoseData)));
    }

    /// Drains or undrains a node. A drained node leads no raft group that another node can take
    /// over, until it restarts.
    ///
    /// @return the updated member; a failure carries a user-facing message
    public CompletableFuture<ClusterMember> drain(int node, boolean drained) {
        return updateMember(node, member -> member.withDrained(drained));
    }

    /// Starts replacing a node. It leads nothing, and keeps its votes and replicas until other
    /// nodes have taken them over. See [ClusterMember#requiredRemainingNodes].
    ///
    /// @param others the number of nodes that must remain before it leaves; 0 cancels the
    ///     replacement
    /// @param losingData whether it may leave although it holds the only replica of some data
    public CompletableFuture<ClusterMember> replace(int node, int others, boolean losingData) {
        return updateMember(node, member -> member.withLeaving(others, losingData));
    }

    /// Makes a node the preferred leader of exactly these raft groups. It leads them whenever it
    /// can.
    public CompletableFuture<ClusterMember> setPreferredLeader(int node, Set<Integer> raftGroups) {
        return updateMember(node, member -> member.withPreferredLeaderGroups(raftGroups));
    }

    /// Sets whether a node should host data replicas. A node keeps its replicas until other nodes
    /// have taken them over.
    public CompletableFuture<ClusterMember> setReplicaPreference(
            int node, ClusterMember.ReplicaPreference preference) {
        return updateMember(node, member -> member.with(preference));
    }

    CompletableFuture<ClusterMember> updateMember(int node, UnaryOperator<ClusterMember> to) {
        return isStarting() ? rejectWhileStarting() : requireSuccess(commands().update(node, to));
    }

    /// Rotates the CA and reissues all node certificates while the nodes stay connected. A failure
    /// carries a user-facing message, and a retry resumes the rotation.
    public CompletableFuture<Void> rotateCa() {
        RaftGroups opened = groups();
        return isStarting() ? rejectWhileStarting() : caManager.rotate(opened);
    }

    /// Removes all other members, which belong to this node's previous cluster. If they return,
    /// they learn of their removal. Blocks until done.
    ///
    /// @throws IOException with a user-facing message
    public void removeAllOthers() throws IOException {
        int self = groups().nodeId();
        for (int node : members().byNode().keySet()) {
            if (node != self) {
                commands().removeAndWait(node);
            }
        }
    }

    @Override
    public void close() {
        Threads.Handle running;
        synchronized (this) {
            running = ticker;
        }
        if (running != null) {
            running.close();
        }
        link.close();
    }
}
