package io.mainstay.head.base.traffic;

import io.mainstay.access.api.NetworkClient;
import io.mainstay.access.api.Principal;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.memory.MemoryPool;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.function.LongSupplier;

/// Counts the traffic of one connection. Thread-safe; nothing blocks.
///
/// The shared servers open and close it. Those for HTTP and gRPC also count requests and errors; a binary protocol calls [#onRequest] and [#onError] itself.
public final class ClientTraffic {

    /// Stands in where no server has opened a connection. Its counts are never read.
    public static final ClientTraffic UNTRACKED = ProtocolTraffic.untracked("").open(null, null);

    /// A power of two.
    private static final int CACHED_FLOWS = 8;

    private final long id;
    private final String host;
    private final int port;
    private final int localPort;
    private final long connectedAtMs;
    private final RateCounter requests = new RateCounter();
    private final RateCounter errors = new RateCounter();

    /// Recent flows, by the hash of their target. A race only causes a miss.
    private final @Nullable FlowCounter[] flows = new FlowCounter[CACHED_FLOWS];

    private volatile @Nullable MemoryPool chargedPool;
    private volatile int chargedBytes;
    private volatile LongSupplier bufferBytes = () -> 0;
    private volatile ProtocolTraffic protocol;
    private volatile ClientIdentity identity = ClientIdentity.UNKNOWN;

    ClientTraffic(
            ProtocolTraffic protocol,
            long id,
            @Nullable SocketAddress remote,
            @Nullable SocketAddress local,
            long connectedAtMs) {
        this.protocol = protocol;
        this.id = id;
        this.host =
                remote instanceof InetSocketAddress inet ? inet.getAddress().getHostAddress() : "";
        this.port = portOf(remote);
        this.localPort = portOf(local);
        this.connectedAtMs = connectedAtMs;
    }

    private static int portOf(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress inet ? inet.getPort() : 0;
    }

    /// Counts the connection under another protocol of the same port from now on. Call it before [#onClosed], and on the same thread.
    public void switchProtocol(String name) {
        ProtocolTraffic previous = protocol;
        protocol = previous.moveConnectionTo(name);
    }

    public void onRequest() {
        requests.add(1);
        protocol.requests.add(1);
    }

    public void onError() {
        errors.add(1);
        protocol.errors.add(1);
    }

    public void identify(ClientIdentity client) {
        identity = client;
    }

    /// Identifies a client that works in its user's home. Cheap enough for every request.
    public void identify(Principal user, @Nullable String name) {
        ClientIdentity known = identity;
        String given = name == null ? "" : name;
        if (!known.name().equals(given)
                || !known.user().equals(user.name())
                || !known.namespace().equals(user.home())) {
            identity = new ClientIdentity(user.name(), user.home(), "", given, "");
        }
    }

    /// Returns the flow between this client and a resource of its namespace or virtual host.
    public FlowCounter flow(FlowKind kind, String target) {
        ClientIdentity client = identity;
        return flow(
                kind,
                kind.isInVhost() ? client.vhost() : client.namespace(),
                client.name(),
                client.user(),
                host,
                target);
    }

    /// Returns this client's flow for a request that has its own login, as in HTTP and gRPC.
    public FlowCounter flow(FlowKind kind, Principal user, String target) {
        return flow(kind, user.home(), identity.name(), user.name(), host, target);
    }

    /// Returns a flow whose source is not this client.
    public FlowCounter flowFrom(String source, FlowKind kind, String scope, String target) {
        return flow(kind, scope, source, "", "", target);
    }

    private FlowCounter flow(
            FlowKind kind,
            String scope,
            String source,
            String user,
            String address,
            String target) {
        int slot = (target.hashCode() + kind.number()) & (CACHED_FLOWS - 1);
        FlowCounter flow = flows[slot];
        if (flow == null
                || flow.isExpired
                || flow.key.kind() != kind
                || !flow.key.target().equals(target)
                || !flow.key.scope().equals(scope)
                || !flow.key.source().equals(source)
                || !flow.key.user().equals(user)
                || !flow.key.host().equals(address)) {
            flow =
                    protocol.monitor.flows.counter(
                            new FlowKey(kind, scope, source, user, address, target));
            flows[slot] = flow;
        }
        return flow;
    }

    public String namespace() {
        return identity.namespace();
    }

    /// Attributes memory that the connection holds in a pool to its namespace. Call it on the
    /// connection's event loop.
    ///
    /// @param source is read on other threads, and may be slightly stale there
    public void countMemory(LongSupplier source) {
        if (this != UNTRACKED) {
            LongSupplier others = bufferBytes;
            bufferBytes = () -> others.getAsLong() + source.getAsLong();
        }
    }

    boolean isNetworkClient() {
        return identity.user().equals(NetworkClient.NAME);
    }

    String protocolName() {
        return protocol.name();
    }

    long memoryBytes() {
        return chargedBytes + bufferBytes.getAsLong();
    }

    /// Returns an empty string if the client has not logged in.
    String payingNamespace() {
        ClientIdentity client = identity;
        return client.vhost().isEmpty()
                ? client.namespace()
                : NamespaceName.ofVhost(client.vhost());
    }

    /// Removes the connection from the list. Later requests still count for the protocol.
    public void onClosed() {
        if (protocol.onClosed(id) && chargedPool instanceof MemoryPool pool) {
            pool.release(chargedBytes);
        }
    }

    void charge(MemoryPool pool, int bytes) {
        chargedBytes = bytes;
        chargedPool = pool;
        pool.add(bytes);
    }

    /// Charges what the client has registered, until the connection closes. Called on its event loop.
    ///
    /// @return false if the pool of connections has no room; the caller must then close the connection
    public boolean tryChargeMore(int bytes) {
        MemoryPool pool = chargedPool;
        if (pool != null && !pool.tryAdd(bytes)) {
            pool.onDisconnect();
            return false;
        }
        chargedBytes += bytes;
        return true;
    }

    void sample() {
        requests.sample();
        errors.sample();
    }

    ConnectionSnapshot report(long windowNanos) {
        return new ConnectionSnapshot(
                id,
                protocol.name(),
                host,
                port,
                localPort,
                connectedAtMs,
                identity,
                requests.read(windowNanos),
                errors.read(windowNanos));
    }
}
