package io.mainstay.kernel.peer;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.transport.BulkLink;
import io.mainstay.kernel.group.transport.IoPoller;
import io.mainstay.kernel.group.transport.MessageVersions;
import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.kernel.group.transport.RaftFrame;
import io.mainstay.kernel.group.transport.ShardLayout;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Threads;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.timeout.IdleStateHandler;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Connects the nodes of a cluster over TCP. Each [PeerLane] has a connection on one of the
/// [PeerEventLoops]. Data is sent in frames ([PeerFraming]), and each side's first frame is a
/// [PeerHello].
///
/// ```
/// link = new TcpPeerLink(threads)      does nothing yet
/// link.enableTls(keys)                 all nodes must authenticate; without it, only loopback is allowed
/// link.connect(other nodes)            call again whenever they change
/// RaftGroups.open(.., link, ..)        sets this node's identity and opens the connections
/// link.listen(address)
/// ```
/// A node sends requests on connections that it opened, and responds on connections that others
/// opened to it. When a connection closes, its pending requests fail and the caller is notified.
/// Lengths are checked before anything is buffered.
public final class TcpPeerLink implements PeerLink, AutoCloseable {

    /// Multiplies the idle timeout of inbound connections. The connecting side sends the heartbeats
    /// and closes an idle connection first.
    private static final int INBOUND_IDLE_FACTOR = 3;

    private final Threads threads;
    private final HostResolver resolver;
    private final PeerLimits limits;
    private final PeerThreads counts;
    private final PeerEventLoops loops;
    private final EventLoop loop;
    private final ChannelGroup incoming;
    private final RejectedConnectionLog rejectionLog;
    private final RaftLaneHandler raft = new RaftLaneHandler();
    private final CallLane calls;
    private final CallLane files;
    private final CallLane joins;
    private final ThrottledBulkLink bulk;

    private volatile Map<Integer, Peer> peers = Map.of();
    private volatile Map<Integer, String> nodeNames = Map.of();
    private volatile List<Integer> peerIds = List.of();
    private volatile @Nullable PeerTls tls;
    private volatile @Nullable Self self;
    private @Nullable Channel listening;

    private record Self(int node, String cluster) {}

    /// A node's address and the connections to it.
    private record Peer(InetSocketAddress address, Map<PeerLane, OutboundPeerConnection> lanes) {

        OutboundPeerConnection lane(PeerLane lane) {
            return Check.present(lanes.get(lane), "lane %s", lane);
        }

        /// Does not fall back while the lane reconnects, because calls must stay in order.
        OutboundPeerConnection queueLane() {
            OutboundPeerConnection calls = lane(PeerLane.CALLS);
            return calls.reads() != null ? lanes.getOrDefault(PeerLane.QUEUES, calls) : calls;
        }
    }

    public TcpPeerLink(Threads threads) {
        this(threads, PeerThreads.MINIMAL);
    }

    public TcpPeerLink(Threads threads, PeerThreads counts) {
        this(threads, counts, HostResolver.SYSTEM, PeerLimits.DEFAULT);
    }

    TcpPeerLink(Threads threads, PeerThreads counts, HostResolver resolver, PeerLimits limits) {
        this.threads = threads;
        this.resolver = resolver;
        this.limits = limits;
        this.counts = counts;
        this.loops = new PeerEventLoops(threads, counts);
        this.loop = loops.calls();
        this.incoming = new DefaultChannelGroup(loop);
        this.rejectionLog = new RejectedConnectionLog(loop);
        this.calls = new CallLane(PeerLane.CALLS, this, loop, limits);
        this.files = new CallLane(PeerLane.FILES, this, loop, limits);
        this.joins = new CallLane(PeerLane.JOIN, this, loop, limits);
        this.bulk = new ThrottledBulkLink(files, loop);
    }

    /// Enables mutual TLS for new connections. Called again after a certificate renewal.
    ///
    /// @throws IOException if the key or certificate is unusable
    public void enableTls(PeerKeys keys, Clock clock) throws IOException {
        tls = new PeerTls(keys, clock);
    }

    /// Sets this node's identity. Connections from members are rejected until then.
    @Override
    public void start(int node, String cluster, Receiver receiver) {
        raft.receiver = receiver;
        synchronized (this) {
            self = new Self(node, cluster);
            peers.values().forEach(this::startConnections);
        }
    }

    private void startConnections(Peer peer) {
        peer.lanes.values().forEach(OutboundPeerConnection::start);
    }

    /// Listens on `bind`, and closes the previous listener.
    ///
    /// @param bind must be a loopback address unless [TLS is enabled][#enableTls]; port 0 picks a
    ///     free port
    /// @return the bound address
    /// @throws IOException if the port is in use; the previous listener then stays open
    public synchronized InetSocketAddress listen(InetSocketAddress bind) throws IOException {
        if (tls == null && (bind.isUnresolved() || !bind.getAddress().isLoopbackAddress())) {
            throw new IOException(
                    "Without TLS, the peer port can listen on loopback only, not on " + bind);
        }
        var bound =
                PeerTransport.serverBootstrap(limits.idleTimeout())
                        .group(loop)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(
                                ChannelOption.WRITE_BUFFER_WATER_MARK,
                                new WriteBufferWaterMark(
                                        limits.queueBytes() / 2, limits.queueBytes()))
                        .childHandler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        accept(channel);
                                    }
                                })
                        .bind(bind)
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "Cannot listen for other nodes on " + bind + ": " + bound.cause(),
                    bound.cause());
        }
        if (listening != null) {
            listening.close();
        }
        listening = bound.channel();
        return (InetSocketAddress) listening.localAddress();
    }

    private void accept(Channel channel) {
        if (incoming.size()
                >= peers.size() * PeerLane.MAX_MEMBER_LANES + limits.maxExtraConnections()) {
            channel.close();
            return;
        }
        incoming.add(channel);
        channel.pipeline().addLast(idleHandler());
        PeerTls currentTls = tls;
        if (currentTls != null) {
            channel.pipeline().addLast(currentTls.serverHandler(channel, limits));
        }
        PeerFraming.install(channel.pipeline());
        channel.pipeline().addLast(new InboundPeerConnection(this, limits, rejectionLog));
    }

    private IdleStateHandler idleHandler() {
        return new IdleStateHandler(
                INBOUND_IDLE_FACTOR * limits.idleTimeout().toMillis(), 0, 0, TimeUnit.MILLISECONDS);
    }

    /// Sets the peers and their addresses. Connections are opened once this node has its identity,
    /// and are kept open.
    ///
    /// May be called again at any time with the complete set. Nodes that are no longer in it are
    /// disconnected and rejected; nodes with a new address are reconnected.
    ///
    /// @param others the addresses by node id; an unresolved address is resolved again before each
    ///     attempt
    public synchronized void connect(Map<Integer, InetSocketAddress> others) {
        Map<Integer, Peer> before = peers;
        Map<Integer, Peer> after = new TreeMap<>();
        others.forEach(
                (id, address) -> {
                    Peer known = before.get(id);
                    boolean same = known != null && known.address.equals(address);
                    after.put(id, same ? known : newPeer(id, address));
                });
        peers = after;
        peerIds = List.copyOf(after.keySet());
        before.forEach(
                (id, peer) -> {
                    if (after.get(id) != peer) {
                        peer.lanes.values().forEach(OutboundPeerConnection::close);
                    }
                });
        after.forEach(
                (id, peer) -> {
                    if (before.get(id) != peer && self != null) {
                        startConnections(peer);
                    }
                });
        for (Channel channel : incoming) {
            ChannelHandlerContext context = channel.pipeline().context(InboundPeerConnection.class);
            if (context != null) {
                ((InboundPeerConnection) context.handler()).recheck(context);
            }
        }
    }

    /// Sets the name of each node, by raft id.
    public void setNodeNames(Map<Integer, String> byNode) {
        nodeNames = Map.copyOf(byNode);
    }

    @Override
    public String displayName(int node) {
        return NodeDisplayNames.display(nodeNames, node);
    }

    private Peer newPeer(int id, InetSocketAddress address) {
        Map<PeerLane, OutboundPeerConnection> lanes = new HashMap<>();
        for (PeerLane lane : PeerLane.memberLanes(counts)) {
            lanes.put(
                    lane,
                    new OutboundPeerConnection(
                            lane,
                            id,
                            () -> displayName(id),
                            address,
                            to -> hello(lane, to),
                            loops.of(lane, id),
                            () -> tls,
                            threads,
                            resolver,
                            limits,
                            laneHandler(lane)));
        }
        Peer peer = new Peer(address, lanes);
        lanes.keySet().stream()
                .filter(PeerLane::isExtra)
                .forEach(extra -> peer.lane(PeerLane.CALLS).addExtraLane(peer.lane(extra)));
        return peer;
    }

    /// Returns the interface for calling other nodes and serving their calls.
    public PeerCalls calls() {
        return calls;
    }

    /// Returns the calls on separate connections, for [PeerFileTransfer]. A backlog there delays no
    /// other traffic.
    public PeerCalls bulkCalls() {
        return files;
    }

    @Override
    public BulkLink bulk() {
        return bulk;
    }

    /// Limits the rate at which this node receives data replicas, from all nodes together. Callable
    /// on any thread.
    public void limitReplicaTransfers(long bytesPerSecond) {
        bulk.setRateLimit(bytesPerSecond);
    }

    /// Returns the lane for nodes that have no certificate yet, see [JoinClient]. Use it only to
    /// serve calls.
    public PeerCalls joinCalls() {
        return joins;
    }

    PeerHello hello(PeerLane lane, int to) {
        if (lane.equals(PeerLane.JOIN)) {
            return new PeerHello(lane, PeerHello.NO_NODE, to, "");
        }
        Self own = Check.present(self, "the link has no node identity yet");
        return new PeerHello(lane, own.node, to, own.cluster);
    }

    boolean isSelf(int node) {
        Self own = self;
        return own != null && own.node == node;
    }

    LaneHandler laneHandler(PeerLane lane) {
        return switch (lane.kind()) {
            case RAFT, RAFT_DATA, RAFT_KEYS, RAFT_BULK -> raft;
            case CALLS, QUEUES -> calls;
            case FILES -> files;
            case JOIN -> joins;
        };
    }

    /// Sends a call and takes ownership of its buffer. Returns false if the node is unreachable.
    boolean sendCall(PeerLane lane, CallKind kind, int node, ByteBuf frame) {
        Peer peer = peers.get(node);
        if (peer == null) {
            frame.release();
            return false;
        }
        return (kind == CallKind.QUEUES ? peer.queueLane() : peer.lane(lane)).send(frame);
    }

    @Override
    public boolean sendRequest(int node, ByteBuffer frame) {
        Peer peer = peers.get(node);
        if (peer == null || frame.remaining() > limits.frameBytes()) {
            return false;
        }
        return raftLane(peer, RaftFrame.groupOf(frame)).send(Unpooled.wrappedBuffer(frame));
    }

    /// Keys fall back to a data lane, and that to the control shard's.
    private OutboundPeerConnection raftLane(Peer peer, int group) {
        int shard = shards().shardOf(group);
        if (shard == shards().keyspaceShard()) {
            OutboundPeerConnection keys = peer.lanes.get(PeerLane.RAFT_KEYS);
            if (keys != null && keys.reads() != null) {
                return keys;
            }
            shard = shards().dataShard(group);
        }
        OutboundPeerConnection own = peer.lane(PeerLane.ofShard(shard));
        return own.reads() == null ? peer.lane(PeerLane.RAFT) : own;
    }

    @Override
    public boolean canReach(int node, int group) {
        Peer peer = peers.get(node);
        return peer != null && raftLane(peer, group).reads() != null;
    }

    @Override
    public List<Integer> peers() {
        return peerIds;
    }

    /// Whether calls currently reach that node, as far as is known. Use it only for display and for
    /// decisions that may be wrong.
    public boolean isConnected(int node) {
        Peer peer = peers.get(node);
        return isSelf(node) || peer != null && peer.queueLane().reads() != null;
    }

    /// Returns for how long a node has been unreachable: 0 if it is [connected][#isConnected], and
    /// `Long.MAX_VALUE` if its process is known to be down.
    public long silentMs(int node) {
        if (isSelf(node)) {
            return 0;
        }
        return peers.get(node) instanceof Peer peer ? peer.queueLane().silentMs() : 1;
    }

    /// Returns the connected nodes that run the previous release.
    public List<Integer> peersOfPreviousRelease() {
        return peers.entrySet().stream()
                .filter(
                        peer ->
                                peer.getValue().lanes.values().stream()
                                        .anyMatch(OutboundPeerConnection::isToOlderPeer))
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Whether that node is up but rejects this node's connections, as far as is known.
    public boolean isRejectedBy(int node) {
        Peer peer = peers.get(node);
        return peer != null
                && peer.lanes.keySet().stream()
                        .anyMatch(lane -> !lane.isExtra() && peer.lane(lane).isRejected());
    }

    @Override
    public void sendResponse(int node, ByteBuffer frame) {
        raft.sendResponse(node, frame);
    }

    @Override
    public @Nullable MessageVersions versionsOf(int node) {
        Peer peer = peers.get(node);
        return peer == null ? null : peer.lane(PeerLane.RAFT).reads();
    }

    /// Returns the reason for rejecting a hello, or null if it is accepted.
    @Nullable String rejectionReason(PeerHello caller, @Nullable PeerLane lane, Channel channel) {
        if (caller.newest() < PeerHello.MIN_VERSION) {
            return "%s runs a release before 0.4.0, which cannot work with this one: stop all nodes to upgrade them, or roll to 0.4.0 and finalize it first"
                    .formatted(
                            caller.from() == PeerHello.NO_NODE
                                    ? "the caller"
                                    : displayName(caller.from()));
        }
        if (!caller.isCompatible()) {
            return "the caller supports link versions %d to %d, the receiving node %d to %d"
                    .formatted(
                            caller.oldest(),
                            caller.newest(),
                            PeerHello.MIN_VERSION,
                            PeerHello.MAX_VERSION);
        }
        if (lane == null) {
            return "the caller requested a lane that the receiving node's release does not support";
        }
        if (lane.equals(PeerLane.JOIN)) {
            return tls == null ? "the receiving node has issued no invitation" : null;
        }
        Self own = self;
        if (own == null) {
            return "the receiving node is not ready yet";
        }
        if (!caller.cluster().equals(own.cluster)) {
            return "the caller belongs to another cluster";
        }
        if (caller.to() != own.node) {
            return "the caller expected node " + caller.to() + " but reached node " + own.node;
        }
        if (!peers.containsKey(caller.from())) {
            return "node " + caller.from() + " is not a member of the cluster";
        }
        return PeerTls.verifyPeer(channel, own.cluster, caller.from());
    }

    /// Whether a caller may have been rejected only because this node has not started, or has not
    /// yet applied the caller's join. A removed node looks the same, and reports its removal itself.
    boolean isEarly(PeerHello caller) {
        Self own = self;
        if (!caller.isCompatible()) {
            return false;
        }
        return own == null
                || (caller.cluster().equals(own.cluster) && !peers.containsKey(caller.from()));
    }

    /// Moves the connection of an accepted hello to its lane's event loop, and responds.
    void onHelloAccepted(PeerLane lane, int node, Channel channel) {
        EventLoop target = loops.of(lane, node);
        channel.pipeline().remove(IdleStateHandler.class);
        if (target.inEventLoop()) {
            completeHandshake(lane, node, channel);
            return;
        }
        // The caller sends nothing until it has the response, so no data is in flight while the
        // connection moves to another thread.
        channel.deregister()
                .addListener(
                        _ ->
                                target.register(channel)
                                        .addListener(_ -> completeHandshake(lane, node, channel)));
    }

    private void completeHandshake(PeerLane lane, int node, Channel channel) {
        if (channel.isActive()) {
            channel.pipeline().addFirst(idleHandler());
            channel.writeAndFlush(hello(lane, node).encode());
            laneHandler(lane).onAccepted(lane, node, channel);
        }
    }

    @Override
    public @Nullable IoPoller ioPoller(int shard) {
        return loops.driver(shard);
    }

    @Override
    public ShardLayout shards() {
        return counts.shards();
    }

    /// Closes all connections and stops the event loops. Idempotent.
    @Override
    public synchronized void close() {
        if (loop.isShuttingDown()) {
            return;
        }
        peers.values().forEach(peer -> peer.lanes.values().forEach(OutboundPeerConnection::close));
        if (listening != null) {
            listening.close().awaitUninterruptibly();
        }
        // The driver may be blocked on disk I/O, and with it the connections of the raft lane.
        incoming.close().awaitUninterruptibly(limits.idleTimeout().toMillis());
        loops.close();
    }
}
