package io.mainstay.head.amqp;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.access.api.ExternalLogins;
import io.mainstay.common.FencingTokenValidator;
import io.mainstay.common.NodeServices;
import io.mainstay.common.backup.CommitGate;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.Setting.Type;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.head.amqp.AmqpHeadConfig.ClientCertificates;
import io.mainstay.head.base.CertificateName;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadLogin;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.HeadPort.Encryption;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.base.TlsSettings;
import io.mainstay.head.messaging.ConnectionCleanupTracker;
import io.mainstay.head.messaging.DeletedUserDisconnector;
import io.mainstay.head.messaging.MessagingListener;
import io.mainstay.messaging.api.HalfMessageStore;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.PublishAlarm;
import io.mainstay.messaging.client.ClientQuotas;
import io.mainstay.messaging.client.ClientServices;
import io.mainstay.messaging.client.DirectReplyRouter;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/// Declares the settings of the AMQP listener and starts it with the node.
public final class AmqpHeadFactory implements HeadFactory {

    private static final HeadPort PLAIN = new HeadPort("amqp", 5672, "AMQP 0-9-1 and 1.0");
    private static final HeadPort TLS =
            new HeadPort("amqps", 5671, "AMQP 0-9-1 and 1.0 over TLS", Encryption.ALWAYS);
    private static final String CLIENT_CA = "amqps.client-ca";

    private final Amqp10Factory amqp10;

    public AmqpHeadFactory(Amqp10Factory amqp10) {
        this.amqp10 = amqp10;
    }

    @Override
    public List<HeadPort> ports() {
        return List.of(PLAIN, TLS);
    }

    @Override
    public HeadLogin login() {
        return HeadLogin.MESSAGING;
    }

    /// A connection is counted as `amqp10` once it has sent that version's header.
    @Override
    public List<String> protocols() {
        return List.of("amqp", "amqp10");
    }

    /// `amqp.enabled` applies to the TLS port too.
    @Override
    public boolean isEnabled(SettingValues values) {
        return values.isOn("amqp.enabled") && HeadFactory.super.isEnabled(values);
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                Setting.of(
                        Type.CERTIFICATE,
                        CLIENT_CA,
                        "",
                        "PEM file with the CA certificates that sign AMQP client certificates. Enables the EXTERNAL mechanism, and replaces tls.client-ca on this port."),
                Setting.choice(
                        "amqps.client-certificate",
                        "optional",
                        List.of("optional", "required"),
                        "Whether AMQP clients must present a certificate when amqps.client-ca or tls.client-ca is set."),
                Setting.choice(
                        "amqps.login-from",
                        "distinguished-name",
                        List.of("distinguished-name", "common-name"),
                        "Part of the client certificate that is used as the user name with the EXTERNAL mechanism; applies to amqps.client-ca."),
                Setting.number(
                        "amqp.message-max-bytes",
                        "16MiB",
                        "bytes",
                        1_024,
                        128 << 20,
                        "Maximum message body size over AMQP, OpenWire, STOMP and MQTT. AMQP 0-9-1 rejects larger messages with 406."),
                Setting.number(
                        "amqp.max-connections",
                        "50000",
                        "connections",
                        1,
                        1_000_000,
                        "Maximum number of AMQP, OpenWire, STOMP and MQTT connections combined. AMQP 0-9-1 rejects further connections with 530."),
                Setting.number(
                        "amqp.channel-max",
                        "2047",
                        "channels",
                        1,
                        65_535,
                        "Maximum number of channels per AMQP connection. A client that requests more, or no limit, is rejected with 530."),
                Setting.number(
                        "amqp.transaction-max-bytes",
                        "64MiB",
                        "bytes",
                        1_024,
                        1L << 30,
                        "Maximum total size of the message bodies that a transaction buffers in memory until commit. Further publishes are rejected with 406."),
                Setting.of(
                        Type.LIST,
                        "amqp.loopback-users",
                        "guest",
                        "Users that may connect over AMQP, OpenWire, STOMP and MQTT from localhost only. The default is guest, whose password is well known. Other ports always restrict guest to localhost. While no users exist, all remote clients are rejected."));
    }

    @Override
    public List<SettingViolation> check(SettingValues values) {
        return values.path(CLIENT_CA).isPresent() && values.path("tls.certificate").isEmpty()
                ? List.of(
                        new SettingViolation(
                                CLIENT_CA,
                                "amqps.client-ca is set, but TLS is off: set tls.certificate and tls.key"))
                : List.of();
    }

    /// Registers the state that all messaging protocols share, since its limits are `amqp.*` settings.
    @Override
    public void prepare(HeadContext context) {
        NodeServices services = context.services();
        SettingValues values = context.settings();
        Messaging messaging = services.get(Messaging.class);
        DeletedUserDisconnector.watch(
                services.get(AccessControl.class),
                services.get(ExternalLogins.class),
                messaging.clients());
        ClientServices clients =
                new ClientServices(
                        messaging,
                        new ClientQuotas(
                                values.intValue("amqp.max-connections"),
                                context.platform().memory()),
                        services.get(PublishAlarm.class),
                        DirectReplyRouter.start(messaging.replyForwarder()),
                        services.find(FencingTokenValidator.class)
                                .orElse(FencingTokenValidator.NONE),
                        services.find(HalfMessageStore.class).orElse(HalfMessageStore.NONE),
                        services.get(CommitGate.class),
                        values.intValue("amqp.message-max-bytes"),
                        values.number("amqp.transaction-max-bytes"));
        MessagingListener shared =
                new MessagingListener(
                        ClientProtocol.AMQP,
                        clients,
                        new ConnectionCleanupTracker(),
                        context.authenticator(ClientProtocol.AMQP),
                        Set.copyOf(values.list("amqp.loopback-users")),
                        context.platform().clock(),
                        context.node().id());
        services.register(MessagingListener.class, shared);
        clients.alarm().addListener(shared::onAlarmChanged);
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        SettingValues values = context.settings();
        return AmqpHead.start(
                new AmqpHeadConfig(
                        context.host(),
                        PLAIN.isEnabled(values) ? PLAIN.port(values) : AmqpHeadConfig.NO_PORT,
                        tlsConfig(context),
                        values.intValue("amqp.message-max-bytes"),
                        values.intValue("amqp.max-connections"),
                        values.intValue("amqp.channel-max"),
                        values.number("amqp.transaction-max-bytes"),
                        Set.copyOf(values.list("amqp.loopback-users")),
                        context.node().id()),
                MessagingListener.of(context, ClientProtocol.AMQP),
                context.traffic("amqp"),
                amqp10);
    }

    private static AmqpHeadConfig.@Nullable Tls tlsConfig(HeadContext context) {
        TlsKeyFiles keys = context.tls();
        SettingValues values = context.settings();
        return keys == null || !TLS.isEnabled(values)
                ? null
                : new AmqpHeadConfig.Tls(
                        TLS.port(values),
                        keys.certificate(),
                        keys.key(),
                        clientCertificateConfig(values));
    }

    private static @Nullable ClientCertificates clientCertificateConfig(SettingValues values) {
        Path own = values.path(CLIENT_CA).orElse(null);
        Path ca = own == null ? TlsSettings.clientCa(values) : own;
        String loginFrom = own == null ? TlsSettings.LOGIN_FROM.key() : "amqps.login-from";
        return ca == null
                ? null
                : new ClientCertificates(
                        ca,
                        values.text("amqps.client-certificate").equals("required"),
                        CertificateName.parse(values.text(loginFrom)));
    }
}
