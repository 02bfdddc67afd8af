package io.mainstay.it;

import io.mainstay.server.config.ConfigException;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.node.ServerNode;
import io.mainstay.testkit.TestNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A complete node in the test's JVM, with real ports and its own data directory.
///
/// It reuses the classes that earlier nodes have loaded and compiled, so it costs a fraction of a
/// [NodeProcess]. Use a process to kill or pause the node, to read its log, or to test a limit that
/// depends on its heap.
public final class EmbeddedNode extends TestNode {
    private final ServerNode node;

    private EmbeddedNode(Path home, List<String> settings) throws IOException, ConfigException {
        super(settings);
        List<String> all = new ArrayList<>(portSettings());
        all.addAll(smallSegmentsIfNew(home.resolve("data")));
        all.addAll(threadPoolsUnlessSet(settings));
        all.addAll(settings);
        Map<String, String> flags = new LinkedHashMap<>();
        for (String setting : all) {
            int equals = setting.indexOf('=');
            flags.put(setting.substring(0, equals), setting.substring(equals + 1));
        }
        flags.put("data.dir", home.resolve("data").toString());
        node = ServerNode.start(ConfigLoader.load(null, flags, Map.of()));
        Map<String, String> addresses = node.addresses();
        onReady(listener -> addresses.getOrDefault(listener, ""));
    }

    /// Starts a node and returns when it serves clients.
    ///
    /// @param home the directory for `data`
    /// @param settings `key=value` pairs
    public static EmbeddedNode start(Path home, String... settings) {
        try {
            return new EmbeddedNode(home, List.of(settings));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (ConfigException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /// Returns the URL of each open port, by listener name.
    public Map<String, String> addresses() {
        return node.addresses();
    }

    @Override
    public void close() {
        node.close();
    }
}
