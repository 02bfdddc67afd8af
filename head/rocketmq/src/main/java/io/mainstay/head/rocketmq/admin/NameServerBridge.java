package io.mainstay.head.rocketmq.admin;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.head.base.AdvertisedAddress;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.rocketmq.remoting.RouteTable;
import io.mainstay.platform.Threads;
import io.mainstay.rocketmq.broker.Broker;
import io.mainstay.topics.namespace.TopicNamespace;
import io.mainstay.topics.namespace.TopicNamespaces;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Registers this node as a broker at the name servers of a RocketMQ cluster, for as long as its
/// listeners are open. Unchanged clients then use both systems.
public final class NameServerBridge implements Head {

    public static final Setting NAME_SERVERS =
            Setting.of(
                    Setting.Type.LIST,
                    "rocketmq.bridge.name-servers",
                    "",
                    "All name servers of a RocketMQ cluster, as host:port, at which this node registers as a broker during a migration. Set it on every node.");
    public static final Setting NAMESPACE =
            Setting.of(
                    Setting.Type.TEXT,
                    "rocketmq.bridge.namespace",
                    NamespaceName.DEFAULT,
                    "Namespace whose topics are registered at those name servers.");
    public static final Setting ACCEPT_SENDS =
            Setting.of(
                    Setting.Type.SWITCH,
                    "rocketmq.bridge.accept-sends",
                    "false",
                    "Register the topics as writable, so that producers send to Mainstay.");

    private final Head server;
    private final List<NameServerRegistrar> registrars = new ArrayList<>();
    private final List<Threads.Handle> threads = new ArrayList<>();

    private NameServerBridge(Head server, HeadContext context) {
        this.server = server;
        SettingValues values = context.settings();
        TopicNamespace namespace =
                context.services().get(TopicNamespaces.class).in(values.text(NAMESPACE.key()));
        BrokerRegistration.Source source =
                new BrokerRegistration.Source(
                        namespace,
                        values.isOn(ACCEPT_SENDS.key()),
                        context.services().get(Broker.class).settings().createsTopics());
        Endpoint broker =
                server.endpoints().stream()
                        .filter(each -> each.id().equals(RouteTable.BROKER_PORT))
                        .findFirst()
                        .orElseThrow();
        for (String address : values.list(NAME_SERVERS.key())) {
            NameServerRegistrar registrar =
                    new NameServerRegistrar(
                            Objects.requireNonNull(AdvertisedAddress.parse(address)),
                            broker,
                            source);
            registrars.add(registrar);
            threads.add(
                    context.platform()
                            .threads()
                            .every("rocketmq-bridge", NameServerRegistrar.TICK, registrar::tick));
        }
        context.services()
                .get(HealthChecks.class)
                .addNodeCheck(
                        "rocketmq-bridge",
                        "Not registered at RocketMQ's name servers",
                        "Check rocketmq.bridge.name-servers and the node's log.",
                        () ->
                                registrars.stream()
                                        .filter(NameServerRegistrar::isFailing)
                                        .map(NameServerRegistrar::address)
                                        .toList());
    }

    /// Returns the server, with a bridge if one is configured.
    public static Head attachTo(Head server, HeadContext context) {
        return context.settings().list(NAME_SERVERS.key()).isEmpty()
                ? server
                : new NameServerBridge(server, context);
    }

    public static List<SettingViolation> check(SettingValues values) {
        if (!NamespaceName.isValid(values.text(NAMESPACE.key()))) {
            return List.of(
                    new SettingViolation(
                            NAMESPACE.key(), NAMESPACE.key() + " must have " + NamespaceName.RULE));
        }
        return values.list(NAME_SERVERS.key()).stream()
                .filter(
                        text ->
                                !(AdvertisedAddress.parse(text) instanceof AdvertisedAddress parsed)
                                        || parsed.port() == 0)
                .map(
                        text ->
                                new SettingViolation(
                                        NAME_SERVERS.key(),
                                        "%s has '%s', allowed: host:port, separated by commas"
                                                .formatted(NAME_SERVERS.key(), text)))
                .toList();
    }

    @Override
    public List<Endpoint> endpoints() {
        return server.endpoints();
    }

    @Override
    public void close() {
        threads.forEach(Threads.Handle::close);
        registrars.forEach(NameServerRegistrar::disconnect);
        server.close();
    }
}
