package io.mainstay.head.consul;

import io.mainstay.common.outbound.OutboundPolicy;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.consul.catalog.NetworkProber;
import io.mainstay.head.web.FeatureEventLoops;
import io.mainstay.registry.api.ConsulInstance;
import io.mainstay.registry.consul.ConsulCatalog;
import io.vertx.core.Vertx;

import java.io.IOException;
import java.util.List;

/// Starts the listener for Consul's HTTP API.
public final class ConsulHeadFactory implements HeadFactory {
    static final HeadPort PORT =
            new HeadPort(
                    "consul",
                    8500,
                    "Consul's HTTP API",
                    HeadPort.Encryption.WITH_CERTIFICATE,
                    false);
    static final Setting SHARED_AGENT =
            Setting.of(
                    Setting.Type.SWITCH,
                    "consul.shared-agent",
                    "false",
                    "Treat all clients as one Consul agent, so that any host can renew or deregister any service ID. For clients whose source address varies; IDs must be unique. Use the same value on all nodes.");
    static final Setting MIN_SESSION_TTL =
            Setting.number(
                    "consul.session-ttl-min-ms",
                    "10000",
                    "ms",
                    100,
                    86_400_000,
                    "Min TTL of a Consul session.");
    static final Setting MIN_DEREGISTER =
            Setting.number(
                    "consul.deregister-min-ms",
                    "60000",
                    "ms",
                    100,
                    86_400_000,
                    "A shorter DeregisterCriticalServiceAfter of a Consul check is raised to this.");

    @Override
    public List<HeadPort> ports() {
        return List.of(PORT);
    }

    @Override
    public String likelyPortOwner() {
        return "Consul";
    }

    @Override
    public List<Setting> settings() {
        return List.of(ConsulInstance.DATACENTER, SHARED_AGENT, MIN_SESSION_TTL, MIN_DEREGISTER);
    }

    @Override
    public List<SettingViolation> check(SettingValues values) {
        String key = ConsulInstance.DATACENTER.key();
        return values.text(key).matches("[a-z0-9_-]{1,63}")
                ? List.of()
                : List.of(
                        new SettingViolation(
                                key,
                                key + " must have 1 to 63 lower-case letters, digits, - or _"));
    }

    /// A node without this listener may still lead a service that has checks.
    @Override
    public void prepare(HeadContext context) {
        context.services()
                .get(ConsulCatalog.class)
                .probeWith(
                        new NetworkProber(
                                () -> loops(context),
                                context.platform().clock(),
                                context.services().get(OutboundPolicy.class)));
    }

    static Vertx loops(HeadContext context) {
        return context.services().get(FeatureEventLoops.class).of(FeatureEventLoops.Feature.CONSUL);
    }

    @Override
    public boolean servesConfiguration() {
        return true;
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        return new ConsulHead(context);
    }
}
