package io.mainstay.head.zookeeper;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.EnsembleMembers;
import io.mainstay.coordination.api.EnsembleMembers.EnsembleMember;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.tree.AclIdentity;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodePath;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedMap;

/// Maintains `/zookeeper/config`, from which ZooKeeper clients read the server list. It has one
/// line per cluster node: `server.1=host:7000:7001:participant;host:2181`. The part after the
/// semicolon is the client address, which some clients follow automatically.
///
/// The tree's leader writes the znode. It stays empty on a node that has always been standalone, as
/// in a standalone ZooKeeper.
final class ConfigZnodeUpdater {

    private static final Logger LOG = LoggerFactory.getLogger(ConfigZnodeUpdater.class);
    private static final String VERSION = "version=";
    private static final int MAX_PORT = 65_535;

    private final Coordination coordination;
    private final EnsembleMembers members;

    /// The name of the port whose address is advertised; empty to advertise none.
    private final String port;

    ConfigZnodeUpdater(Coordination coordination, EnsembleMembers members, String port) {
        this.coordination = coordination;
        this.members = members;
        this.port = port;
    }

    /// Rewrites the znode if the members have changed. Call from one thread, whenever a node may
    /// have joined or left.
    void update() {
        if (coordination.mode() == Coordination.Mode.FOLLOWER) {
            return;
        }
        SortedMap<Integer, EnsembleMember> all = members.all();
        Znode before = coordination.tree().find(ZnodePath.CONFIG);
        if (before == null || all.size() < 2 && before.dataLength() == 0) {
            return;
        }
        String servers = formatServers(all);
        byte[] data = before.data();
        String currentConfig = data == null ? "" : new String(data, StandardCharsets.UTF_8);
        if (currentConfig.startsWith(servers + VERSION)) {
            return;
        }
        int version = before.version() + 1;
        byte[] newData =
                (servers + VERSION + Integer.toHexString(version)).getBytes(StandardCharsets.UTF_8);
        coordination.write(
                0,
                0,
                List.of(AclIdentity.SUPER),
                List.of(new ZnodeChange.SetData(ZnodePath.CONFIG, newData, before.version())),
                outcome -> LOG.debug("Update of /zookeeper/config: {}", outcome));
    }

    private String formatServers(SortedMap<Integer, EnsembleMember> all) {
        StringBuilder lines = new StringBuilder();
        all.forEach(
                (number, node) -> {
                    String address = node.address();
                    int peerPort =
                            Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
                    // ZooKeeper has a separate election port, and its clients expect it to differ
                    // from the peer port.
                    int electionPort = peerPort == MAX_PORT ? peerPort - 1 : peerPort + 1;
                    lines.append("server.").append(number).append('=').append(address);
                    lines.append(':').append(electionPort).append(":participant");
                    String url = node.clientUrls().get(port);
                    if (url != null) {
                        lines.append(';').append(url.substring(url.indexOf("://") + 3));
                    }
                    lines.append('\n');
                });
        return lines.toString();
    }
}
