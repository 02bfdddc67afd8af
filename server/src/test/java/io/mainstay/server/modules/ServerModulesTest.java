package io.mainstay.server.modules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.common.setting.SettingValues;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.NodeStatus;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.web.FeatureEventLoops;
import io.mainstay.server.config.ConfigException;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.config.SettingsCatalog;
import io.mainstay.server.node.ServerNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// A module that is added to [ServerModules] is fully integrated without a change anywhere else.
@Timeout(600)
class ServerModulesTest {

    private static final SettingsCatalog WITH_PROBE =
            SettingsCatalog.of(
                    ServerModules.MAINSTAY.with(ExampleDomain::new).with(new ExampleHead()));

    @TempDir Path directory;

    /// Configures a node with all other heads disabled.
    private NodeConfig config(Map<String, String> flags, Map<String, String> environment)
            throws ConfigException {
        Map<String, String> all = otherHeadsDisabled();
        all.put("probe.port", "0");
        all.putAll(flags);
        return ConfigLoader.load(WITH_PROBE, null, all, environment);
    }

    private Map<String, String> otherHeadsDisabled() {
        Map<String, String> all = new HashMap<>();
        all.put("data.dir", directory.toString());
        all.put("journal.segment-bytes", "16MiB");
        ServerModules.MAINSTAY.heads().stream()
                .flatMap(head -> head.ports().stream())
                .forEach(port -> all.put(port.id() + ".enabled", "false"));
        return all;
    }

    private static String visit(ServerNode node) throws IOException {
        URI address = URI.create(node.addresses().get("probe"));
        try (Socket client = new Socket(address.getHost(), address.getPort())) {
            client.getOutputStream().write('?');
            return new BufferedReader(
                            new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
        }
    }

    @Test
    void addedHeadCallsAddedDomainWhoseStateIsDurable() throws Exception {
        NodeConfig config = config(Map.of(), Map.of("MAINSTAY_PROBE_GREETING", "good day"));

        try (ServerNode node = ServerNode.start(config)) {
            assertThat(node.addresses()).containsOnlyKeys("probe");
            assertThat(visit(node)).isEqualTo("good day 1");
            assertThat(visit(node)).isEqualTo("good day 2");
        }
        try (ServerNode node = ServerNode.start(config)) {
            assertThat(visit(node)).isEqualTo("good day 3");
        }
    }

    @Test
    @Timeout(120)
    void blockedEventLoopsOfOtherFeaturesDoNotDelayEureka() throws Exception {
        CompletableFuture<FeatureEventLoops> loops = new CompletableFuture<>();
        HeadFactory observer =
                new HeadFactory() {
                    @Override
                    public List<HeadPort> ports() {
                        return List.of(new HeadPort("observer", 4712, "nothing"));
                    }

                    @Override
                    public boolean isEnabled(SettingValues values) {
                        return false;
                    }

                    @Override
                    public void prepare(HeadContext context) {
                        loops.complete(context.services().get(FeatureEventLoops.class));
                    }

                    @Override
                    public Head start(HeadContext context) {
                        throw new AssertionError("the head is disabled");
                    }
                };
        Map<String, String> flags = otherHeadsDisabled();
        flags.putAll(Map.of("eureka.enabled", "true", "eureka.port", "0"));
        SettingsCatalog catalog = SettingsCatalog.of(ServerModules.MAINSTAY.with(observer));
        CompletableFuture<Void> unblock = new CompletableFuture<>();
        try (ServerNode node =
                ServerNode.start(ConfigLoader.load(catalog, null, flags, Map.of()))) {
            try {
                for (var feature :
                        EnumSet.complementOf(EnumSet.of(FeatureEventLoops.Feature.EUREKA))) {
                    CompletableFuture<Void> blocked = new CompletableFuture<>();
                    loops.get()
                            .of(feature)
                            .runOnContext(
                                    _ -> {
                                        blocked.complete(null);
                                        unblock.join();
                                    });
                    blocked.get();
                }
                URI apps = URI.create(node.addresses().get("eureka")).resolve("/eureka/apps");
                try (var body = apps.toURL().openStream()) {
                    assertThat(body).asString(StandardCharsets.UTF_8).contains("applications");
                }
            } finally {
                unblock.complete(null);
            }
        }
    }

    @Test
    void nodeIsReadyOnlyAfterItsLastHeadHasStarted() throws Exception {
        List<NodeStatus> status = new ArrayList<>();
        HeadFactory lastHead =
                new HeadFactory() {
                    @Override
                    public List<HeadPort> ports() {
                        return List.of(new HeadPort("last", 4712, "nothing"));
                    }

                    @Override
                    public Head start(HeadContext context) {
                        status.add(context.services().get(NodeStatus.class));
                        assertThat(status.getFirst().isReady()).isFalse();
                        return new Head() {
                            @Override
                            public List<Endpoint> endpoints() {
                                return List.of();
                            }

                            @Override
                            public void close() {}
                        };
                    }
                };
        SettingsCatalog catalog = SettingsCatalog.of(ServerModules.MAINSTAY.with(lastHead));

        try (var _ =
                ServerNode.start(
                        ConfigLoader.load(catalog, null, otherHeadsDisabled(), Map.of()))) {
            assertThat(status.getFirst().isReady()).isTrue();
        }
    }

    @Test
    void disabledHeadBindsNoPort() throws Exception {
        try (ServerNode node =
                ServerNode.start(config(Map.of("probe.enabled", "false"), Map.of()))) {
            assertThat(node.addresses()).isEmpty();
        }
    }

    /// A program that used the port before the head was added keeps working.
    @Test
    void unconfiguredHeadYieldsAPortInUse() throws Exception {
        int usual = 4711;
        try (ServerSocket other = new ServerSocket()) {
            other.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), usual));
            Map<String, String> all = otherHeadsDisabled();
            try (ServerNode node =
                    ServerNode.start(ConfigLoader.load(WITH_PROBE, null, all, Map.of()))) {
                assertThat(node.addresses()).isEmpty();
            }
            all.put("probe.port", "" + usual);
            NodeConfig asked = ConfigLoader.load(WITH_PROBE, null, all, Map.of());
            assertThatThrownBy(() -> ServerNode.start(asked))
                    .isInstanceOf(PortUnavailableException.class)
                    .hasMessageContaining("probe.port");
        }
    }

    @Test
    void headRejectsInvalidSettings() {
        assertThatThrownBy(() -> config(Map.of("probe.greeting", " "), Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessage("-X probe.greeting: probe.greeting must not be empty");
    }

    @Test
    void keysOfAMissingHeadAreUnknown() {
        assertThatThrownBy(() -> ConfigLoader.load(null, Map.of("probe.port", "1"), Map.of()))
                .hasMessageContaining("there is no setting probe.port");
    }
}
