package io.mainstay.head.http;

import io.mainstay.access.api.AccessControl;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.Setting.Type;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.console.ConsolePage;
import io.mainstay.coordination.api.CoordinationTrees;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.head.base.BrokerDefinitions;
import io.mainstay.head.base.ClusterAdmin;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.NodeBackup;
import io.mainstay.head.base.NodeStatus;
import io.mainstay.head.base.ZooKeeperAdminCommands;
import io.mainstay.head.http.router.AdminServices;
import io.mainstay.head.web.PublicUrl;
import io.mainstay.head.web.WebServerConfig;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.PublishAlarm;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.push.PushEngine;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.vertx.core.Vertx;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;

/// Adds the admin API and the console to a node.
public final class HttpHeadFactory implements HeadFactory {

    private static final String PUBLIC_URL = "http.public-url";

    private static final HeadPort PORT =
            new HeadPort("http", 8700, "admin API, console, metrics, health");

    @Override
    public List<HeadPort> ports() {
        return List.of(PORT);
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                Setting.of(
                        Type.TEXT,
                        PUBLIC_URL,
                        "",
                        "URL of the console behind a reverse proxy, such as https://mainstay.example.org. If set, the port requires credentials from all clients and rejects guest. Empty means no proxy."));
    }

    @Override
    public List<SettingViolation> check(SettingValues values) {
        try {
            publicUrl(values);
            return List.of();
        } catch (IllegalArgumentException invalid) {
            return List.of(
                    new SettingViolation(PUBLIC_URL, PUBLIC_URL + ": " + invalid.getMessage()));
        }
    }

    private static @Nullable PublicUrl publicUrl(SettingValues values) {
        String text = values.text(PUBLIC_URL);
        return text.isEmpty() ? null : PublicUrl.parse(text);
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        var services = context.services();
        NodeStatus node = services.get(NodeStatus.class);
        PublicUrl publicUrl = publicUrl(context.settings());
        if (publicUrl != null && !services.get(AccessControl.class).isAuthRequired()) {
            throw new IOException(
                    PUBLIC_URL
                            + " is set, so other machines can reach the console, but no users exist yet. Run 'mainstay user init' once with the same --data, --config and -X options to create the user admin and print its password, then start the node again.");
        }
        AdminServices admin =
                new AdminServices(
                        services.get(ServiceRegistry.class),
                        services.get(PushEngine.class),
                        services.get(AccessControl.class),
                        node::overview,
                        node::isReady,
                        node::metrics,
                        context.platform().clock(),
                        context.loopback(),
                        services.get(PublishAlarm.class)::activeReason,
                        services.find(Messaging.class).orElse(null),
                        services.find(BrokerDefinitions.class).orElse(null),
                        node::history,
                        publicUrl,
                        services.find(Gateway.class).orElse(null),
                        services.find(NodeBackup.class).orElse(null),
                        services.find(GlobalTransactionCoordinator.class).orElse(null),
                        services.find(TopicStore.class).orElse(null),
                        services.find(ConsumerGroupAdmin.class).orElse(null),
                        services.find(ClusterAdmin.class).orElse(null),
                        services.find(CoordinationTrees.class).orElse(null),
                        () -> services.find(ZooKeeperAdminCommands.class).orElse(null));
        return HttpHead.start(
                WebServerConfig.of(context, PORT),
                admin,
                ConsoleFiles.load(ConsolePage.ROOT),
                context.authenticator(),
                services.get(Vertx.class));
    }
}
