package org.apache.curator.test;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JoinSettings;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Replaces the class with which Curator's tests start one server of an ensemble. It has the same
/// name and comes first on the class path. This version starts a cluster node in its own process.
///
/// Stopping a server kills the node, so acknowledged writes must survive a kill.
public final class TestingQuorumPeerMain implements ZooKeeperMainFace {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern VOTERS = Pattern.compile("\"voters\"\\s*:\\s*\\[([^\\]]*)\\]");

    /// The raft groups that have every node as a member: the meta group and eight service groups.
    private static final int CLUSTER_WIDE_GROUPS = 9;

    private static final Pattern SERVER = Pattern.compile("server\\.(\\d+)");

    /// All started nodes by client port. Curator restarts a server through a new object.
    private static final Map<Integer, Started> STARTED = new HashMap<>();

    /// The port for other nodes, by client port.
    private static final Map<Integer, Integer> PEER_PORTS = new HashMap<>();

    private int port = -1;

    private record Started(Path home, NodeProcess node, String peerAddress) {}

    /// Selects whether later ensembles are clusters of nodes or real ZooKeeper servers.
    public static void useNodeClusters(boolean taken) {
        TestingZooKeeperServer.hasZooKeeperServerEmbedded = !taken;
    }

    @Override
    public void start(QuorumPeerConfigBuilder wanted) {
        InstanceSpec spec = wanted.getInstanceSpec();
        port = spec.getPort();
        try {
            List<Integer> ensemble = clientPorts(wanted.buildProperties());
            Started before = STARTED.get(port);
            if (before != null && Files.isDirectory(before.home)) {
                restart(before.node, ensemble);
            } else {
                startFirstTime(spec, wanted.buildConfig(), ensemble);
            }
        } catch (Exception e) {
            throw new FailedServerStartException(e);
        }
    }

    /// Returns the ports in the order of their servers' ids.
    private static List<Integer> clientPorts(Properties properties) {
        Map<Integer, Integer> ports = new TreeMap<>();
        for (String name : properties.stringPropertyNames()) {
            Matcher server = SERVER.matcher(name);
            if (server.matches()) {
                String address = properties.getProperty(name);
                ports.put(
                        Integer.parseInt(server.group(1)),
                        Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
            }
        }
        return List.copyOf(ports.values());
    }

    /// Curator does not reserve its ports, so a node's other listeners could take them.
    ///
    /// The peer ports ascend, because Curator sorts the servers by them when it reads the
    /// configuration. `testBasicGetConfig` does not wait for that, and fails if the order changes.
    private static void reservePorts(List<Integer> ensemble) {
        List<Integer> added =
                ensemble.stream().filter(one -> !PEER_PORTS.containsKey(one)).toList();
        added.forEach(ReservedPorts::reserve);
        Iterator<Integer> peerPorts =
                added.stream().map(_ -> ReservedPorts.reserve()).sorted().iterator();
        added.forEach(clientPort -> PEER_PORTS.put(clientPort, peerPorts.next()));
    }

    private static List<Started> alive(Collection<Integer> ports) {
        return ports.stream()
                .map(STARTED::get)
                .filter(one -> one != null && one.node.process().isAlive())
                .toList();
    }

    /// A node is ready only once it reaches a majority, and the other nodes may still be about to
    /// start.
    private static void restart(NodeProcess node, List<Integer> ensemble)
            throws InterruptedException {
        Thread start = Thread.ofPlatform().start(node::restart);
        if (alive(ensemble).size() + 1 > ensemble.size() / 2) {
            start.join(TIMEOUT);
        }
    }

    private void startFirstTime(InstanceSpec spec, QuorumPeerConfig limits, List<Integer> ensemble)
            throws IOException, InterruptedException {
        Path home = spec.getDataDirectory().toPath().resolve("node");
        reservePorts(ensemble);
        String address = "127.0.0.1:" + PEER_PORTS.get(port);
        List<String> settings =
                new ArrayList<>(
                        List.of(
                                "zookeeper.port=" + port,
                                "cluster.address=" + address,
                                "coordination.min-session-ms="
                                        + Math.max(100, limits.getMinSessionTimeout()),
                                "coordination.max-session-ms=" + limits.getMaxSessionTimeout()));
        List<Started> others = alive(ensemble);
        if (!others.isEmpty()) {
            Started one = others.getFirst();
            settings.addAll(List.of(JoinSettings.request(one.node, one.peerAddress)));
        }
        NodeProcess node = NodeProcess.start(home, settings.toArray(new String[0]));
        STARTED.put(port, new Started(home, node, address));
        if (others.size() + 1 == ensemble.size()) {
            Conditions.await(
                    "a cluster of " + ensemble.size(),
                    TIMEOUT,
                    () -> allVote(node, ensemble.size()));
            for (int clientPort : ensemble) {
                awaitClientAddresses(clientPort, ensemble.size());
            }
        }
    }

    /// A node announces its client address after it has joined, and may be a voter before that.
    private static void awaitClientAddresses(int clientPort, int nodes)
            throws IOException, InterruptedException {
        try (ZooKeeper client = new ZooKeeper("127.0.0.1:" + clientPort, 30_000, _ -> {})) {
            Conditions.await(
                    "every client address in the configuration",
                    TIMEOUT,
                    () -> countClientAddresses(client) >= nodes);
        }
    }

    private static long countClientAddresses(ZooKeeper client)
            throws KeeperException, InterruptedException {
        try {
            byte[] config = client.getConfig(false, null);
            return config == null
                    ? 0
                    : new String(config, StandardCharsets.UTF_8)
                            .lines()
                            .filter(line -> line.contains(";"))
                            .count();
        } catch (KeeperException.ConnectionLossException e) {
            return 0;
        }
    }

    private static boolean allVote(NodeProcess node, int nodes) throws Exception {
        Matcher groups = VOTERS.matcher(TestHttp.get(node.httpUrl() + "/api/v1/cluster").body());
        int whole = 0;
        while (groups.find()) {
            whole += groups.group(1).split(",", -1).length == nodes ? 1 : 0;
        }
        return whole >= CLUSTER_WIDE_GROUPS;
    }

    @Override
    public void kill() {
        Started own = STARTED.get(port);
        if (own != null) {
            own.node.kill();
        }
    }

    @Override
    public void close() {
        kill();
    }

    @Override
    public int getClientPort() {
        return port;
    }
}
