package io.mainstay.server.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.access.api.Role;
import io.mainstay.common.NodeServices;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.messaging.ConnectionCleanupTracker;
import io.mainstay.head.messaging.MessagingListener;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.PublishAlarm;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.client.ClientQuotas;
import io.mainstay.messaging.client.ClientServices;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.config.SettingsCatalog;
import io.mainstay.server.modules.ServerModules;
import io.mainstay.server.node.ServerNode;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// A node in this JVM, with real domains and all its ports closed.
final class PortlessNode implements AutoCloseable {
    static final String PASSWORD = "correct-password";

    private final ServerNode node;
    private final HeadContext context;

    /// A disabled head that only receives the node's services.
    private static final class ContextObserver implements HeadFactory {
        HeadContext context;

        @Override
        public List<HeadPort> ports() {
            return List.of(new HeadPort("observer", 4712, "nothing"));
        }

        @Override
        public void prepare(HeadContext given) {
            context = given;
        }

        @Override
        public Head start(HeadContext given) {
            throw new AssertionError("the head is disabled");
        }
    }

    PortlessNode(Path directory) throws Exception {
        ContextObserver observer = new ContextObserver();
        ServerModules modules = ServerModules.MAINSTAY.with(observer);
        Map<String, String> settings = new HashMap<>();
        settings.put("data.dir", directory.toString());
        settings.put("journal.segment-bytes", "16MiB");
        modules.heads().stream()
                .flatMap(head -> head.ports().stream())
                .forEach(port -> settings.put(port.id() + ".enabled", "false"));
        node =
                ServerNode.start(
                        ConfigLoader.load(SettingsCatalog.of(modules), null, settings, Map.of()));
        context = observer.context;
    }

    NodeServices services() {
        return context.services();
    }

    Messaging messaging() {
        return services().get(Messaging.class);
    }

    AccessControl access() {
        return services().get(AccessControl.class);
    }

    /// Returns the node's listener for the protocol, with the test's own alarm and limits.
    MessagingListener listener(
            ClientProtocol protocol, PublishAlarm alarm, MemoryTree memory, int maxConnections) {
        MessagingListener real = MessagingListener.of(context, protocol);
        ClientServices shared = real.services();
        ClientServices own =
                new ClientServices(
                        shared.messaging(),
                        new ClientQuotas(maxConnections, memory),
                        alarm,
                        shared.replies(),
                        shared.fences(),
                        shared.heldMessages(),
                        shared.commits(),
                        shared.messageMaxBytes(),
                        shared.transactionMaxBytes());
        MessagingListener listener =
                new MessagingListener(
                        protocol,
                        own,
                        new ConnectionCleanupTracker(),
                        real.authenticator(),
                        real.loopbackUsers(),
                        real.clock(),
                        real.nodeName());
        alarm.addListener(listener::onAlarmChanged);
        return listener;
    }

    void addUser(String name) {
        await(done -> access().putUser(name, Role.ADMIN, PASSWORD, done::accept));
        assertThat(access().user(name)).isPresent();
    }

    /// Waits for a change of users or network rules.
    static void await(Consumer<Consumer<Object>> change) {
        CompletableFuture<Object> outcome = new CompletableFuture<>();
        change.accept(outcome::complete);
        outcome.join();
    }

    void declareQueue(String name) {
        var declare = new TopologyChange.DeclareQueue("/", name, true, false, "", FieldTable.EMPTY);
        messaging().topology().change(declare).join();
    }

    @Override
    public void close() {
        node.close();
    }
}
