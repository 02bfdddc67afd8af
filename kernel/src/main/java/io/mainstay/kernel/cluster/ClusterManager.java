package io.mainstay.kernel.cluster;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.peer.PeerCalls;
import io.mainstay.kernel.peer.TcpPeerLink;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Secrets;
import io.mainstay.platform.Threads;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/// This node among the others. A node that was never joined has a link that nobody calls and nobody is called on; [#invite] changes that while it runs.
///
/// ```
/// open → (joins, if it is told to) → the groups are opened with the link → begin → started
/// ```
public final class ClusterManager implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterManager.class);

    /// Of an invitation.
    public static final Duration TOKEN_TTL = Duration.ofHours(1);

    private static final Duration REMOVE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration TICK_INTERVAL = Duration.ofSeconds(1);

    private final Platform platform;
    private final TcpPeerLink link;
    private final MembersMachine machine = new MembersMachine();
    private final String release;
    private final String name;
    private final boolean peersEnabled;
    private final BootstrapEndpoint bootstrapEndpoint = new BootstrapEndpoint(machine);
    private final NodeKeyManager keys;
    private volatile String zone = "";
    private LeaderFitness fitness = LeaderFitness.ALL;
    private PeerAddressBook addressBook;
    private @Nullable SeedNodes seedNodes;
    private @Nullable InetSocketAddress listening;
    private @Nullable RaftGroups groups;
    private @Nullable MemberCommandSubmitter commands;
    private @Nullable VoterReconciler voterReconciler;
    private Threads.@Nullable Handle ticker;
    private final CompletableFuture<String> removed = new CompletableFuture<>();
    private volatile SortedMap<String, String> clients = new TreeMap<>();
    private final AtomicBoolean seedJoinsEnabled = new AtomicBoolean();
    private final AtomicBoolean rotatingCa = new AtomicBoolean();

    private ClusterManager(
            Platform platform, String name, String release, boolean peersEnabled, PeerAddressBook addressBook) {
        this.peersEnabled = peersEnabled;
        this.platform = platform;
        this.name = name;
        this.release = release;
        this.addressBook = addressBook;
        this.link = new TcpPeerLink(platform.threads());
        this.keys = new NodeKeyManager(platform, link, bootstrapEndpoint);
        CaRotation.serve(link.calls(), keys);
        link.joinCalls().serve(CallKind.CLUSTER, (anonymous, request) -> bootstrapEndpoint.onRequest(request));
    }

    /// Reads what the data directory knows of the cluster.
    ///
    /// @param name of the node, as its people named it
    /// @param release that runs, as users know it
    /// @param peersEnabled whether it may have others
    public static ClusterManager open(Platform platform, String name, String release, boolean peersEnabled)
            throws IOException {
        ClusterManager cluster =
                new ClusterManager(platform, name, release, peersEnabled, PeerAddressBook.read(platform.disk()));
        cluster.keys.load();
        return cluster;
    }

    /// How the groups of this data directory are opened. An empty one becomes a member of the
    /// cluster at `to`, which is asked once; a node that is a member already just starts, so the
    /// same command line is good for both.
    ///
    /// @param to null: the node founds its own cluster, or goes on with what it is
    /// @param seeds with whom an empty directory is to be in one cluster if `to` is null; who is in
    ///     a cluster lets them in. Waits for them
    /// @param own where the others are to reach this node, see [#ownAddress]
    /// @param base what the node is configured with
    /// @param replicas whether it gets copies of what queues hold
    /// @throws IOException with a sentence for people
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
                        : new AdvertisedPeerAddress(seeds.own(), PeerAddressBook.parseAddress(seeds.own()).getPort()));
        return base;
    }

    /// Finds the cluster of the others, or founds it.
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

    /// Its people may have given the node another address.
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

    private RaftGroupsConfig join(JoinTarget to, String own, RaftGroupsConfig base, boolean replicas)
            throws IOException {
        RaftGroupsConfig joined = ClusterJoiner.join(platform, to, name, own, release, base, replicas);
        addressBook = PeerAddressBook.read(platform.disk());
        keys.load();
        Check.that(keys.hasKeys(), "no keys after joining");
        return joined;
    }

    /// Says what fails together with this node, before it is [#onStarted].
    public void setZone(String name) {
        zone = name;
    }

    /// For [RaftGroups#open].
    public TcpPeerLink link() {
        return link;
    }

    /// For `meta`.
    public MembersMachine machine() {
        return machine;
    }

    /// Completes with a sentence for people when this node was taken out of its cluster: it must end then, and does not start again.
    public CompletableFuture<String> removed() {
        return removed;
    }

    /// Other nodes that do not answer, in words; empty if there are none.
    public synchronized String describeUnreachable() {
        return addressBook.describe(node -> !link.isConnected(node));
    }

    /// When this node's certificate for the others ends, which renews itself before; null while it has none.
    public @Nullable Instant certificateExpiry() {
        return keys.certificateExpiry();
    }

    /// Calls to other nodes, and those that they make here.
    public PeerCalls calls() {
        return link.calls();
    }

    /// Who belongs to the cluster, as this node knows it; nobody while it was always alone.
    public ClusterMembers members() {
        return machine.members();
    }

    /// What people call a node; its number if they gave it no name.
    public String nameOf(int node) {
        ClusterMember member = machine.members().byNode().get(node);
        return member == null || member.name().isEmpty() ? "" + node : member.name();
    }

    /// Returns how logs and messages refer to a node.
    public String displayName(int node) {
        return link.displayName(node);
    }

    /// Says which nodes are given raft groups to lead. Call before [#onStarted].
    public synchronized void setLeaderFitness(LeaderFitness byNode) {
        fitness = byNode;
    }

    /// Whether at most `max` of the members that may have copies of queues have a number up to that
    /// of this node, which may, too.
    public boolean isAmongFirstDataNodes(int max) {
        int self = Check.present(groups, "raft groups are not open").nodeId();
        int rank = VoterPlan.dataNodeCandidates(machine.members().byNode().values()).indexOf(self);
        return machine.members().byNode().isEmpty() || rank >= 0 && rank < max;
    }

    /// Whether a node can be asked, as far as is known.
    public boolean isReachable(int node) {
        return link.isConnected(node);
    }

    /// The groups are open and not yet started: connections to the others are made from here on.
    ///
    /// @throws IOException if the port for other nodes is taken
    public synchronized void connect(RaftGroups opened) throws IOException {
        groups = opened;
        link.setNodeNames(addressBook.names());
        link.connect(addressBook.addresses());
        if (!addressBook.own().isEmpty()) {
            keys.ensureTemporaryKeys();
            listen(addressBook.own());
        }
        MembershipCheck membershipCheck = new MembershipCheck(platform.disk(), link, keys, machine, opened, removed);
        ticker = platform.threads().every("mainstay-cluster", TICK_INTERVAL, () -> tick(opened, membershipCheck));
    }

    private void tick(RaftGroups opened, MembershipCheck membershipCheck) {
        PeerAddressBook known;
        VoterReconciler reconciler;
        synchronized (this) {
            known = addressBook;
            reconciler = voterReconciler;
        }
        membershipCheck.tick(known.others());
        // Also before the groups are served: nobody hears a node whose certificate ended while it
        // was away.
        keys.renew(machine.members(), opened);
        if (reconciler != null) {
            reconciler.reconcile();
            rotateCaIfExpiring(opened);
            enableSeedJoins(opened);
        }
    }

    /// Binds to the address itself if that is loopback, else to all: only who has a certificate of the cluster is heard.
    private synchronized void listen(String own) throws IOException {
        InetSocketAddress wanted = PeerAddressBook.parseAddress(own);
        InetAddress address = InetAddress.getByName(wanted.getHostString());
        InetSocketAddress bind =
                address.isLoopbackAddress()
                        ? new InetSocketAddress(address, wanted.getPort())
                        : new InetSocketAddress(wanted.getPort());
        if (!bind.equals(listening)) {
            link.listen(bind);
            listening = bind;
            LOG.info("Listening for other nodes at {}", own);
        }
    }

    /// The groups are served. Tells the cluster where this node is, and looks after the voters of
    /// the groups that are led here.
    ///
    /// @param listeners where clients are served, `host:port` by the head's name
    public synchronized void onStarted(Map<String, String> listeners) {
        RaftGroups opened = Check.present(groups, "raft groups are not open");
        clients = new TreeMap<>(listeners);
        commands = new MemberCommandSubmitter(opened.meta());
        machine.addListener(this::onMembersChanged);
        onMembersChanged();
        SeedNodes seeds = seedNodes;
        bootstrapEndpoint.enableJoins(
                new JoinHandler(
                        opened,
                        machine,
                        commands,
                        platform.clock(),
                        this::runAsync,
                        seeds == null ? null : seeds.secret()));
        voterReconciler = new VoterReconciler(opened, machine, link, fitness, platform.clock());
        if (!addressBook.own().isEmpty()) {
            publishOwnMember(addressBook.own());
        }
    }

    /// Who shares the secret of this node can join from here on. Tried each second until it succeeds.
    private void enableSeedJoins(RaftGroups opened) {
        if (seedNodes == null || seedJoinsEnabled.getAndSet(true)) {
            return;
        }
        ensureCa(opened)
                .thenCompose(ca -> requireSuccess(publishOwnMember(address())))
                .whenComplete(
                        (result, failure) -> {
                            if (failure == null) {
                                bootstrapEndpoint.setState(SeedStatus.State.MEMBER, opened.clusterId());
                            } else {
                                LOG.debug("Cannot accept joins yet", failure);
                                seedJoinsEnabled.set(false);
                            }
                        });
    }

    /// What takes too long for the threads that tell of changes.
    private void runAsync(Runnable task) {
        platform.threads().startVirtual("mainstay-cluster-work", task);
    }

    private synchronized MemberCommandSubmitter commands() {
        return Check.present(commands, "the node is starting");
    }

    private CompletableFuture<MemberOutcome> publishOwnMember(String own) {
        RaftGroups opened = Check.present(groups, "raft groups are not open");
        ClusterMember known = machine.members().byNode().get(opened.nodeId());
        return commands()
                .submit(
                        new MemberCommand.Started(
                                new ClusterMember(
                                        opened.nodeId(),
                                        name,
                                        opened.directoryId(),
                                        own,
                                        known == null ? clients : known.clientsAfterRestart(clients),
                                        zone,
                                        release,
                                        io.mainstay.kernel.group.FormatLevel.NEWEST)));
    }

    /// Apply thread: somebody came, went or moved.
    private void onMembersChanged() {
        RaftGroups opened = groups;
        ClusterMembers now = machine.members();
        if (opened == null || now.byNode().isEmpty()) {
            return;
        }
        // Files and connections are nothing for the apply thread.
        link.setNodeNames(now.names());
        runAsync(this::saveAddressBook);
    }

    private synchronized void saveAddressBook() {
        // Read here: tasks that were started in order may get the lock in another one.
        ClusterMembers now = machine.members();
        Map<Integer, String> others = new TreeMap<>();
        now.byNode().forEach((id, member) -> others.put(id, member.address()));
        others.remove(Check.present(groups, "raft groups are not open").nodeId());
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

    /// Opens the port for other nodes, if it is not open yet, and lets one more node in.
    ///
    /// @param own `host:port` at which the next node reaches this one. A node that has others goes on where they reach it, whatever this says; empty will do then
    /// @return the token for the next node; a failure has a sentence for people
    public CompletableFuture<String> invite(String own) {
        if (!peersEnabled) {
            return CompletableFuture.failedFuture(
                    new IOException("This node cannot invite other nodes: peer.enabled is false."));
        }
        try {
            byte[] secret = Secrets.bytes(JoinToken.SECRET_BYTES);
            String address = prepareOwnAddress(own);
            RaftGroups opened = Check.present(groups, "raft groups are not open");
            long expiryMs = opened.meta().timeMs() + TOKEN_TTL.toMillis();
            return ensureCa(opened)
                    .thenCompose(
                            ca ->
                                    requireSuccess(publishOwnMember(address))
                                            .thenCompose(result -> invite(secret, expiryMs))
                                            .thenApply(
                                                    invited -> JoinToken.of(ca, secret).encode()));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /// `host:port` where other nodes reach this one; empty if none ever did.
    public synchronized String address() {
        return addressBook.own();
    }

    private CompletableFuture<ClusterMember> invite(byte[] secret, long expiryMs) {
        return requireSuccess(commands().submit(new MemberCommand.Invite(JoinToken.hash(secret), expiryMs)));
    }

    /// Where this node is from now on: others that know it would lose it if it moved.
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

    /// What certifies the nodes: made with the first invitation of a cluster.
    private CompletableFuture<ClusterCa> ensureCa(RaftGroups opened) {
        byte[] known = machine.members().authority();
        CompletableFuture<?> caStored;
        try {
            caStored =
                    known != null
                            ? CompletableFuture.completedFuture(null)
                            : requireSuccess(
                                    commands()
                                            .submit(
                                                    new MemberCommand.InitCa(
                                                            ClusterCa.create(
                                                                            opened.clusterId(),
                                                                            keys.now())
                                                                    .encode())));
        } catch (GeneralSecurityException e) {
            return CompletableFuture.failedFuture(
                    new IOException("Cannot create a certificate: " + e.getMessage(), e));
        }
        return caStored.thenApplyAsync(
                ignored -> {
                    try {
                        ClusterCa ca =
                                ClusterCa.decode(
                                        Check.present(
                                                machine.members().authority(), "no cluster CA"));
                        keys.ensureCertificate(ca, opened);
                        listen(address());
                        return ca;
                    } catch (GeneralSecurityException | IOException e) {
                        throw new CompletionException(e);
                    }
                },
                this::runAsync);
    }

    /// Fails with the sentence of a refusal.
    private static CompletableFuture<ClusterMember> requireSuccess(CompletableFuture<MemberOutcome> outcome) {
        return outcome.thenCompose(
                result ->
                        switch (result) {
                            case MemberOutcome.Done(ClusterMember member) ->
                                    CompletableFuture.completedFuture(member);
                            case MemberOutcome.Rejected(String reason) ->
                                    CompletableFuture.failedFuture(new IOException(reason));
                        });
    }

    /// A node is a member no more.
    public CompletableFuture<ClusterMember> remove(int node) {
        return requireSuccess(commands().submit(new MemberCommand.Leave(node)));
    }

    /// Has a node lead nothing, or lead again, until it starts anew. Others take over what they can.
    ///
    /// @return the member as it is from here on; a failure has a sentence for people
    public CompletableFuture<ClusterMember> drain(int node, boolean drained) {
        return updateMember(node, member -> member.withDrained(drained));
    }

    /// Has others take the place of a node: it leads nothing, and keeps its votes and copies until
    /// they have them. See [ClusterMember#requiredRemainingNodes].
    ///
    /// @param others how many nodes must stay before it goes; 0: it stays itself
    /// @param losingData whether it may go though something is nowhere else
    public CompletableFuture<ClusterMember> replace(int node, int others, boolean losingData) {
        return updateMember(node, member -> member.withLeaving(others, losingData));
    }

    /// Has a node lead these raft groups while it can, and no others that somebody else is asked to lead.
    public CompletableFuture<ClusterMember> setPreferredLeader(int node, Set<Integer> raftGroups) {
        return updateMember(node, member -> member.withPreferredLeaderGroups(raftGroups));
    }

    /// Says whether a node is to have copies of queues. Those that have them keep them until others do.
    public CompletableFuture<ClusterMember> setReplicaPreference(int node, ClusterMember.ReplicaPreference preference) {
        return updateMember(node, member -> member.with(preference));
    }

    private CompletableFuture<ClusterMember> updateMember(int node, UnaryOperator<ClusterMember> to) {
        ClusterMember member = members().byNode().get(node);
        return member == null
                ? CompletableFuture.failedFuture(new IOException("There is no node " + node + "."))
                : requireSuccess(commands().submit(new MemberCommand.Started(to.apply(member))));
    }

    /// Gives all nodes certificates of a new authority, while they talk to each other. A failure has a sentence for people; the same again goes on where it ended.
    public CompletableFuture<Void> rotateCa() {
        RaftGroups opened = Check.present(groups, "raft groups are not open");
        return new CaRotation(opened, machine, commands(), link.calls(), keys::now)
                .runOn(this::runAsync);
    }

    /// Decades after it was founded a cluster needs another authority. The leader of `meta` makes it.
    private void rotateCaIfExpiring(RaftGroups opened) {
        if (opened.meta().status().role() == RaftGroup.Role.LEADER
                && keys.isCaExpiring()
                && !rotatingCa.getAndSet(true)) {
            rotateCa()
                    .whenComplete(
                            (done, failure) -> {
                                rotatingCa.set(false);
                                if (failure != null) {
                                    LOG.warn(
                                            "The cluster CA expires soon and could not be rotated: {}",
                                            failure.toString());
                                }
                            });
        }
    }

    /// Takes all others out, who belong to the cluster that this node was in before: should they come back they are told so. Returns when it is done.
    ///
    /// @throws IOException with a sentence for people
    public void removeAllOthers() throws IOException {
        int self = Check.present(groups, "raft groups are not open").nodeId();
        try {
            for (int node : members().byNode().keySet()) {
                if (node != self) {
                    remove(node).get(REMOVE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                }
            }
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("Cannot remove the other nodes from the cluster: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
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
