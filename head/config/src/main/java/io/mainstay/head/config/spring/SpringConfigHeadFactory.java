package io.mainstay.head.config.spring;

import io.mainstay.access.api.ClientProtocol;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.configuration.api.GitSource;
import io.mainstay.head.base.AddressAnnouncer;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.config.ConfigListener;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Starts the listener for Spring Cloud Config's clients.
public final class SpringConfigHeadFactory implements HeadFactory {
    private static final HeadPort PORT =
            new HeadPort(
                    "spring-config",
                    8888,
                    "Spring Cloud Config Server's HTTP API",
                    HeadPort.Encryption.WITH_CERTIFICATE,
                    false);
    private static final String SERVICE = "spring-config.service";
    private static final String ADVERTISED_HOST = "spring-config.advertised-host";

    @Override
    public List<HeadPort> ports() {
        return List.of(PORT);
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                Setting.of(
                        Setting.Type.PATH,
                        CipherDecryptor.SETTING,
                        "",
                        "File with Config Server's encrypt.key: a secret, or an RSA private key in PEM. With it, {cipher} values are served decrypted to clients that have logged in."),
                Setting.of(
                        Setting.Type.SWITCH,
                        CipherDecryptor.ANONYMOUS_SETTING,
                        "false",
                        "Also serve decrypted values to clients without a login: on a node without users, or from an open network."),
                Setting.of(
                        Setting.Type.TEXT,
                        ADVERTISED_HOST,
                        "",
                        "Host name or address under which this node registers its spring-config listener in the service registry, for clients that discover their Config Server. If empty, it does not register."),
                Setting.of(
                        Setting.Type.TEXT,
                        SERVICE,
                        "configserver",
                        "Service name for spring-config.advertised-host: the clients' spring.cloud.config.discovery.service-id."),
                Setting.of(
                        Setting.Type.TEXT,
                        BusRefresher.SETTING,
                        "",
                        "Exchange and topic of Spring Cloud Bus, usually springCloudBus. If set, the applications of a namespace are refreshed when its YAML or properties documents change. Use the same value on all nodes."));
    }

    @Override
    public List<SettingViolation> check(SettingValues values) {
        return values.text(ADVERTISED_HOST).isEmpty() || PORT.acceptsPlaintext(values)
                ? List.of()
                : List.of(
                        new SettingViolation(
                                ADVERTISED_HOST,
                                "spring-config.advertised-host registers a plaintext address, but the port requires TLS; give clients its URL instead"));
    }

    @Override
    public boolean servesConfiguration() {
        return true;
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        Optional<Path> keyFile = context.settings().path(CipherDecryptor.SETTING);
        CipherDecryptor decryptor =
                keyFile.isPresent() ? CipherDecryptor.read(keyFile.get()) : null;
        boolean decryptsForAnonymous = context.settings().isOn(CipherDecryptor.ANONYMOUS_SETTING);
        GitLayoutCache layouts = new GitLayoutCache();
        GitWebhook webhook = new GitWebhook(context.services());
        ConfigListener listener =
                new ConfigListener(
                        context,
                        PORT,
                        ClientProtocol.SPRING_CONFIG,
                        call ->
                                SpringConfigCalls.handle(
                                        call,
                                        decryptor,
                                        decryptsForAnonymous,
                                        layouts,
                                        context.services().find(GitSource.class).orElse(null)),
                        Map.of("/monitor", webhook::handle));
        String bus = context.settings().text(BusRefresher.SETTING);
        if (!bus.isEmpty()) {
            BusRefresher refresher = new BusRefresher(bus, context.services(), context.platform());
            listener.onClose(
                    context.platform()
                                    .threads()
                                    .every("config-bus", BusRefresher.TICK, refresher::tick)
                            ::close);
        }
        String host = context.settings().text(ADVERTISED_HOST);
        if (!host.isEmpty()) {
            AddressAnnouncer announcer =
                    context.services()
                            .get(AddressAnnouncer.InRegistry.class)
                            .instance(
                                    context.settings().text(SERVICE),
                                    host,
                                    listener.endpoints().getFirst().port());
            listener.onClose(
                    context.platform()
                                    .threads()
                                    .every(
                                            "config-registry",
                                            Duration.ofSeconds(1),
                                            announcer::tick)
                            ::close);
            listener.onClose(announcer::close);
        }
        return listener;
    }
}
