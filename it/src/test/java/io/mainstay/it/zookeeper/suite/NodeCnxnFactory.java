package io.mainstay.it.zookeeper.suite;

import io.mainstay.server.config.ConfigException;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.modules.ServerModules;
import io.mainstay.server.node.ServerNode;

import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;

/// A connection factory that serves a test ZooKeeper server's port with an in-process Mainstay
/// node. The node stores its data beside the server's.
///
/// `-Dzookeeper.serverCnxnFactory=io.mainstay.it.zookeeper.suite.NodeCnxnFactory` makes ZooKeeper's
/// `ClientBase` and Curator's `TestingServer` use it. The real server runs too, because the tests
/// inspect it, but no client ever reaches it.
public class NodeCnxnFactory extends ServerCnxnFactory {

    private final CountDownLatch ended = new CountDownLatch(1);
    private InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private @Nullable ServerNode node;

    @Override
    public void configure(InetSocketAddress wanted, int maxPerHost, int backlog, boolean overTls)
            throws IOException {
        int port = wanted.getPort();
        if (port == 0) {
            try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                port = free.getLocalPort();
            }
        }
        maxCnxns = maxPerHost;
        address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    @Override
    public void startup(ZooKeeperServer server, boolean start)
            throws IOException, InterruptedException {
        setZooKeeperServer(server);
        server.startdata();
        server.startup();
        Path data = server.getTxnLogFactory().getDataLogDir().toPath().resolveSibling("mainstay");
        Map<String, String> settings = new HashMap<>();
        ServerModules.MAINSTAY.heads().stream()
                .flatMap(head -> head.ports().stream())
                .forEach(port -> settings.put(port.id() + ".enabled", "false"));
        settings.put("data.dir", data.toString());
        settings.put("journal.segment-bytes", "16MiB");
        settings.put("zookeeper.enabled", "true");
        settings.put("zookeeper.port", "" + nodePort());
        settings.put(
                "zookeeper.max-connections-per-address",
                "" + (maxCnxns > 0 ? maxCnxns : 1_000_000));
        settings.put(
                "zookeeper.super-digest",
                System.getProperty("zookeeper.DigestAuthenticationProvider.superDigest", ""));
        settings.put("coordination.min-session-ms", "" + server.getMinSessionTimeout());
        settings.put("coordination.max-session-ms", "" + server.getMaxSessionTimeout());
        int sweepMs = Integer.getInteger("znode.container.checkIntervalMs", 60_000);
        settings.put("coordination.container-sweep-ms", "" + Math.max(100, sweepMs));
        try {
            node = ServerNode.start(ConfigLoader.load(null, settings, Map.of()));
        } catch (ConfigException e) {
            throw new IOException(e);
        }
    }

    /// Returns the port that the node listens on.
    protected int nodePort() {
        return address.getPort();
    }

    @Override
    public void shutdown() {
        ServerNode running = node;
        node = null;
        if (running != null) {
            running.close();
        }
        if (zkServer != null) {
            zkServer.shutdown();
        }
        ended.countDown();
    }

    @Override
    public void join() throws InterruptedException {
        ended.await();
    }

    @Override
    public int getLocalPort() {
        return address.getPort();
    }

    @Override
    public InetSocketAddress getLocalAddress() {
        return address;
    }

    @Override
    public int getMaxClientCnxnsPerHost() {
        return maxCnxns;
    }

    @Override
    public void setMaxClientCnxnsPerHost(int max) {
        maxCnxns = max;
    }

    @Override
    public int getSocketListenBacklog() {
        return -1;
    }

    @Override
    public Iterable<ServerCnxn> getConnections() {
        return List.of();
    }

    @Override
    public Iterable<Map<String, Object>> getAllConnectionInfo(boolean brief) {
        return List.of();
    }

    @Override
    public void start() {}

    @Override
    public void reconfigure(InetSocketAddress other) {}

    @Override
    public void closeAll(ServerCnxn.DisconnectReason reason) {}

    @Override
    public void resetAllConnectionStats() {}
}
