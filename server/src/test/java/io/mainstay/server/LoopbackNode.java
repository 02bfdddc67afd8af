package io.mainstay.server;

import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.modules.ServerModules;
import io.mainstay.server.node.ServerNode;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// Starts a node in this process, with every listener on a free loopback port.
final class LoopbackNode {

    private LoopbackNode() {}

    static ServerNode start(Path directory, Map<String, String> settings) throws Exception {
        Map<String, String> all = new HashMap<>(settings);
        all.put("data.dir", directory.toString());
        all.put("journal.segment-bytes", "16MiB");
        all.put("peer.port", "0");
        ServerModules.MAINSTAY.heads().stream()
                .flatMap(head -> head.ports().stream())
                .forEach(port -> all.put(port.id() + ".port", "0"));
        return ServerNode.start(ConfigLoader.load(null, all, Map.of()));
    }
}
