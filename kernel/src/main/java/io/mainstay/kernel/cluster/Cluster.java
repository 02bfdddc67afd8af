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
public final class Cluster implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);

    /// Of an invitation.
    public static final Duration TOKEN_TIME = Duration.ofHours(1);

    private static final Duration FORGET = Duration.ofSeconds(30);
    private static final Duration LOOK = Duration.ofSeconds(1);

    private final Platform platform;
    private final TcpPeerLink link;
    private final MembersMachine machine = new MembersMachine();
    private final String release;
    private final String name;
    private final boolean invites;
    private final Door door = new Door(machine);
    private final OwnKeys keys;
    private volatile String zone = "";
    private LeaderFitness fitness = LeaderFitness.ALL;
    private PeerBook book;
    private @Nullable FirstNodes first;
    private @Nullable InetSocketAddress listening;
    private @Nullable RaftGroups groups;
    private @Nullable MemberCommands commands;
    private @Nullable VoterKeeper voters;
    private Threads.@Nullable Handle keeper;
    private final CompletableFuture<String> removed = new CompletableFuture<>();
    private volatile SortedMap<String, String> clients = new TreeMap<>();
    private final AtomicBoolean lettingIn = new AtomicBoolean();
    private final AtomicBoolean replacing = new AtomicBoolean();

    private Cluster(
            Platform platform, String name, String release, boolean invites, PeerBook book) {
        this.invites = invites;
        this.platform = platform;
        this.name = name;
        this.release = release;
        this.book = book;
        this.link = new TcpPeerLink(platform.threads());
        this.keys = new OwnKeys(platform, link, door);
        AuthorityChange.serve(link.calls(), keys);
        link.joins().serve(CallKind.CLUSTER, (nobody, request) -> door.asked(request));
    }

    /// Reads what the data directory knows of the cluster.
    ///
    /// @param name of the node, as its people named it
    /// @param release that runs, as users know it
    /// @param invites whether it may have others
    public static Cluster open(Platform platform, String name, String release, boolean invites)
            throws IOException {
        Cluster cluster =
                new Cluster(platform, name, release, invites, PeerBook.read(platform.disk()));
        cluster.keys.read();
        return cluster;
    }

    /// How the groups of this data directory are opened. An empty one becomes a member of the cluster at `to`, which is asked once; a node that is a member already
    /// just starts, so the same command line is good for both.
    ///
    /// @param to null: the node founds its own cluster, or goes on with what it is
    /// @param together with whom an empty directory is to be in one cluster if `to` is null; who is in a cluster lets them in. Waits for them
    /// @param own where the others are to reach this node, see [#ownAddress]
    /// @param base what the node is configured with
    /// @param replicas whether it gets copies of what queues hold
    /// @throws IOException with a sentence for people
    public RaftGroupsConfig join(
            @Nullable JoinTo to,
            @Nullable FirstNodes together,
            Address own,
            RaftGroupsConfig base,
            boolean replicas)
            throws IOException {
        if (ClusterDirectory.wasRemoved(platform.disk())) {
            throw new IOException(Standing.SENTENCE);
        }
        Boolean founded = RaftGroups.founded(platform);
        first = together;
        door.first(together);
        if (founded == null && to != null) {
            return join(to, own.towards(to), base, replicas);
        }
        if (founded == null && together != null) {
            return gather(together, base, replicas);
        }
        if (founded == null && Joining.isUnderWay(platform)) {
            throw new IOException(
                    "this data directory was about to join a cluster: start it again with --join and --token, or empty it");
        }
        if (to != null && ClusterDirectory.isItsOwn(platform)) {
            throw new IOException(
                    "this data directory holds a cluster of its own, with its users, services and queues, which cannot go into another one: start the node"
                            + " without --join, or with an empty directory (--data)");
        }
        door.is(Greeting.State.STARTING, "");
        move(
                together == null
                        ? own
                        : new Address(together.own(), PeerBook.socket(together.own()).getPort()));
        return base;
    }

    /// Finds the cluster of the others, or founds it.
    private synchronized RaftGroupsConfig gather(
            FirstNodes together, RaftGroupsConfig base, boolean replicas) throws IOException {
        keys.forStrangers();
        listen(together.own());
        AtomicReference<RaftGroupsConfig> joined = new AtomicReference<>();
        if (new Gathering(together)
                .joins(to -> joined.set(join(to, together.own(), base, replicas)))) {
            door.is(Greeting.State.STARTING, "");
            return Check.present(joined.get(), "nothing was joined");
        }
        door.is(Greeting.State.STARTING, "");
        book = new PeerBook(together.own(), Map.of());
        book.write(platform.disk());
        return base;
    }

    /// Its people may have given the node another address.
    private void move(Address wanted) throws IOException {
        if (book.own().isEmpty() && first == null || wanted.host().isEmpty()) {
            return;
        }
        String own = wanted.full(wanted.host());
        if (!own.equals(book.own()) && wanted.port() != 0) {
            book = book.withOwn(own);
            book.write(platform.disk());
        }
    }

    private RaftGroupsConfig join(JoinTo to, String own, RaftGroupsConfig base, boolean replicas)
            throws IOException {
        RaftGroupsConfig joined = Joining.join(platform, to, name, own, release, base, replicas);
        book = PeerBook.read(platform.disk());
        keys.read();
        Check.that(keys.areThere(), "a node that joined has no keys");
        return joined;
    }

    /// Says what fails together with this node, before it is [#started].
    public void zone(String name) {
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
    public synchronized String away() {
        return book.describe(node -> !link.isConnected(node));
    }

    /// When this node's certificate for the others ends, which renews itself before; null while it has none.
    public @Nullable Instant certificateEnd() {
        return keys.end();
    }

    /// Calls to other nodes, and those that they make here.
    public PeerCalls calls() {
        return link.calls();
    }

    /// Who belongs to the cluster, as this node knows it; nobody while it was always alone.
    public Members members() {
        return machine.members();
    }

    /// What people call a node; its number if they gave it no name.
    public String nameOf(int node) {
        Member member = machine.members().byNode().get(node);
        return member == null || member.name().isEmpty() ? "" + node : member.name();
    }

    /// Returns how logs and messages refer to a node.
    public String displayName(int node) {
        return link.displayName(node);
    }

    /// Says which nodes are given raft groups to lead. Call before [#started].
    public synchronized void chooseLeadersBy(LeaderFitness byNode) {
        fitness = byNode;
    }

    /// Whether at most `most` of the members that may have copies of queues have a number up to that of this node, which may, too.
    public boolean isAmongFirst(int most) {
        int self = Check.present(groups, "the groups are not open").nodeId();
        int place = VoterPlan.mayHaveQueues(machine.members().byNode().values()).indexOf(self);
        return machine.members().byNode().isEmpty() || place >= 0 && place < most;
    }

    /// Whether a node can be asked, as far as is known.
    public boolean answers(int node) {
        return link.isConnected(node);
    }

    /// The groups are open and not yet started: connections to the others are made from here on.
    ///
    /// @throws IOException if the port for other nodes is taken
    public synchronized void begin(RaftGroups opened) throws IOException {
        groups = opened;
        link.setNodeNames(book.names());
        link.connect(book.addresses());
        if (!book.own().isEmpty()) {
            keys.forStrangers();
            listen(book.own());
        }
        Standing standing = new Standing(platform.disk(), link, keys, machine, opened, removed);
        keeper = platform.threads().every("mainstay-cluster", LOOK, () -> look(opened, standing));
    }

    private void look(RaftGroups opened, Standing standing) {
        PeerBook known;
        VoterKeeper looksAfter;
        synchronized (this) {
            known = book;
            looksAfter = voters;
        }
        standing.look(known.others());
        // Also before the groups are served: nobody hears a node whose certificate ended while it
        // was away.
        keys.renew(machine.members(), opened);
        if (looksAfter != null) {
            looksAfter.look();
            replaceOldAuthority(opened);
            letOthersIn(opened);
        }
    }

    /// Binds to the address itself if that is loopback, else to all: only who has a certificate of the cluster is heard.
    private synchronized void listen(String own) throws IOException {
        InetSocketAddress wanted = PeerBook.socket(own);
        InetAddress address = InetAddress.getByName(wanted.getHostString());
        InetSocketAddress bind =
                address.isLoopbackAddress()
                        ? new InetSocketAddress(address, wanted.getPort())
                        : new InetSocketAddress(wanted.getPort());
        if (!bind.equals(listening)) {
            link.listen(bind);
            listening = bind;
            LOG.info("other nodes reach this one at {}", own);
        }
    }

    /// The groups are served. Tells the cluster where this node is, and looks after the voters of the groups that are led here.
    ///
    /// @param heads where clients are served, `host:port` by the head's name
    public synchronized void started(Map<String, String> heads) {
        RaftGroups opened = Check.present(groups, "the groups are not open");
        clients = new TreeMap<>(heads);
        commands = new MemberCommands(opened.meta());
        machine.listen(this::changed);
        changed();
        FirstNodes together = first;
        door.open(
                new JoinDesk(
                        opened,
                        machine,
                        commands,
                        platform.clock(),
                        this::work,
                        together == null ? null : together.secret()));
        voters = new VoterKeeper(opened, machine, link, fitness, platform.clock());
        if (!book.own().isEmpty()) {
            tell(book.own());
        }
    }

    /// Who shares the secret of this node can join from here on. Tried each second until it succeeds.
    private void letOthersIn(RaftGroups opened) {
        if (first == null || lettingIn.getAndSet(true)) {
            return;
        }
        authority(opened)
                .thenCompose(authority -> done(tell(address())))
                .whenComplete(
                        (told, failure) -> {
                            if (failure == null) {
                                door.is(Greeting.State.MEMBER, opened.clusterId());
                            } else {
                                LOG.debug("nobody can be let in yet", failure);
                                lettingIn.set(false);
                            }
                        });
    }

    /// What takes too long for the threads that tell of changes.
    private void work(Runnable task) {
        platform.threads().startVirtual("mainstay-cluster-work", task);
    }

    private synchronized MemberCommands commands() {
        return Check.present(commands, "the node is starting");
    }

    private CompletableFuture<MemberOutcome> tell(String own) {
        RaftGroups opened = Check.present(groups, "the groups are not open");
        Member known = machine.members().byNode().get(opened.nodeId());
        return commands()
                .submit(
                        new MemberCommand.Started(
                                new Member(
                                        opened.nodeId(),
                                        name,
                                        opened.directoryId(),
                                        own,
                                        known == null ? clients : known.startedWith(clients),
                                        zone,
                                        release,
                                        io.mainstay.kernel.group.FormatLevel.NEWEST)));
    }

    /// Apply thread: somebody came, went or moved.
    private void changed() {
        RaftGroups opened = groups;
        Members now = machine.members();
        if (opened == null || now.byNode().isEmpty()) {
            return;
        }
        // Files and connections are nothing for the apply thread.
        link.setNodeNames(now.names());
        work(this::remember);
    }

    private synchronized void remember() {
        // Read here: tasks that were started in order may get the lock in another one.
        Members now = machine.members();
        Map<Integer, String> others = new TreeMap<>();
        now.byNode().forEach((id, member) -> others.put(id, member.address()));
        others.remove(Check.present(groups, "the groups are not open").nodeId());
        PeerBook fresh = new PeerBook(book.own(), others, now.names());
        if (fresh.equals(book)) {
            return;
        }
        book = fresh;
        link.connect(fresh.addresses());
        try {
            fresh.write(platform.disk());
        } catch (IOException e) {
            LOG.warn("where the other nodes are could not be written down: {}", e.toString());
        }
    }

    /// Opens the port for other nodes, if it is not open yet, and lets one more node in.
    ///
    /// @param own `host:port` at which the next node reaches this one. A node that has others goes on where they reach it, whatever this says; empty will do then
    /// @return the token for the next node; a failure has a sentence for people
    public CompletableFuture<String> invite(String own) {
        if (!invites) {
            return CompletableFuture.failedFuture(
                    new IOException("This node is to stay alone: its key peer.enabled is false."));
        }
        try {
            byte[] secret = Secrets.bytes(Token.SECRET_BYTES);
            String address = prepare(own);
            RaftGroups opened = Check.present(groups, "the groups are not open");
            long end = opened.meta().timeMs() + TOKEN_TIME.toMillis();
            return authority(opened)
                    .thenCompose(
                            authority ->
                                    done(tell(address))
                                            .thenCompose(told -> invite(secret, end))
                                            .thenApply(
                                                    invited -> Token.of(authority, secret).text()));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /// `host:port` where other nodes reach this one; empty if none ever did.
    public synchronized String address() {
        return book.own();
    }

    private CompletableFuture<Member> invite(byte[] secret, long end) {
        return done(commands().submit(new MemberCommand.Invite(Token.hash(secret), end)));
    }

    /// Where this node is from now on: others that know it would lose it if it moved.
    private synchronized String prepare(String own) throws IOException {
        if (own.isEmpty() && book.own().isEmpty()) {
            throw new IOException(
                    "Say at which address the other machines reach this node: --address HOST.");
        }
        if (!own.isEmpty() && !own.equals(book.own()) && link.peers().isEmpty()) {
            PeerBook fresh = book.withOwn(own);
            fresh.write(platform.disk());
            book = fresh;
        }
        return book.own();
    }

    /// What certifies the nodes: made with the first invitation of a cluster.
    private CompletableFuture<Authority> authority(RaftGroups opened) {
        byte[] known = machine.members().authority();
        CompletableFuture<?> there;
        try {
            there =
                    known != null
                            ? CompletableFuture.completedFuture(null)
                            : done(
                                    commands()
                                            .submit(
                                                    new MemberCommand.Authority(
                                                            Authority.create(
                                                                            opened.clusterId(),
                                                                            keys.now())
                                                                    .encode())));
        } catch (GeneralSecurityException e) {
            return CompletableFuture.failedFuture(
                    new IOException("No certificate could be made: " + e.getMessage(), e));
        }
        return there.thenApplyAsync(
                made -> {
                    try {
                        Authority authority =
                                Authority.decode(
                                        Check.present(
                                                machine.members().authority(), "no authority"));
                        keys.certify(authority, opened);
                        listen(address());
                        return authority;
                    } catch (GeneralSecurityException | IOException e) {
                        throw new CompletionException(e);
                    }
                },
                this::work);
    }

    /// Fails with the sentence of a refusal.
    private static CompletableFuture<Member> done(CompletableFuture<MemberOutcome> outcome) {
        return outcome.thenCompose(
                told ->
                        switch (told) {
                            case MemberOutcome.Done(Member member) ->
                                    CompletableFuture.completedFuture(member);
                            case MemberOutcome.Refused(String why) ->
                                    CompletableFuture.failedFuture(new IOException(why));
                        });
    }

    /// A node is a member no more.
    public CompletableFuture<Member> remove(int node) {
        return done(commands().submit(new MemberCommand.Leave(node)));
    }

    /// Has a node lead nothing, or lead again, until it starts anew. Others take over what they can.
    ///
    /// @return the member as it is from here on; a failure has a sentence for people
    public CompletableFuture<Member> drain(int node, boolean drained) {
        return change(node, member -> member.drained(drained));
    }

    /// Has others take the place of a node: it leads nothing, and keeps its votes and copies until they have them. See [Member#leavingWhenOthersAre].
    ///
    /// @param others how many nodes must stay before it goes; 0: it stays itself
    /// @param losingData whether it may go though something is nowhere else
    public CompletableFuture<Member> replace(int node, int others, boolean losingData) {
        return change(node, member -> member.leaving(others, losingData));
    }

    /// Has a node lead these raft groups while it can, and no others that somebody else is asked to lead.
    public CompletableFuture<Member> lead(int node, Set<Integer> raftGroups) {
        return change(node, member -> member.leading(raftGroups));
    }

    /// Says whether a node is to have copies of queues. Those that have them keep them until others do.
    public CompletableFuture<Member> copies(int node, Member.Copies wish) {
        return change(node, member -> member.with(wish));
    }

    private CompletableFuture<Member> change(int node, UnaryOperator<Member> to) {
        Member member = members().byNode().get(node);
        return member == null
                ? CompletableFuture.failedFuture(new IOException("There is no node " + node + "."))
                : done(commands().submit(new MemberCommand.Started(to.apply(member))));
    }

    /// Gives all nodes certificates of a new authority, while they talk to each other. A failure has a sentence for people; the same again goes on where it ended.
    public CompletableFuture<Void> replaceAuthority() {
        RaftGroups opened = Check.present(groups, "the groups are not open");
        return new AuthorityChange(opened, machine, commands(), link.calls(), keys::now)
                .runOn(this::work);
    }

    /// Decades after it was founded a cluster needs another authority. The leader of `meta` makes it.
    private void replaceOldAuthority(RaftGroups opened) {
        if (opened.meta().status().role() == RaftGroup.Role.LEADER
                && keys.isAuthorityOld()
                && !replacing.getAndSet(true)) {
            replaceAuthority()
                    .whenComplete(
                            (done, failure) -> {
                                replacing.set(false);
                                if (failure != null) {
                                    LOG.warn(
                                            "the authority of the cluster ends and could not be replaced: {}",
                                            failure.toString());
                                }
                            });
        }
    }

    /// Takes all others out, who belong to the cluster that this node was in before: should they come back they are told so. Returns when it is done.
    ///
    /// @throws IOException with a sentence for people
    public void forgetOthers() throws IOException {
        int self = Check.present(groups, "the groups are not open").nodeId();
        try {
            for (int node : members().byNode().keySet()) {
                if (node != self) {
                    remove(node).get(FORGET.toSeconds(), TimeUnit.SECONDS);
                }
            }
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the other nodes could not be taken out: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    @Override
    public void close() {
        Threads.Handle looks;
        synchronized (this) {
            looks = keeper;
        }
        if (looks != null) {
            looks.close();
        }
        link.close();
    }
}
