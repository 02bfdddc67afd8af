package io.mainstay.head.kafka;

import io.mainstay.common.NodeOutage;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.Setting.Type;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.HeadPort.Encryption;
import io.mainstay.head.base.TlsKeyFiles;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Declares the Kafka ports and settings, and starts [KafkaHead].
public final class KafkaHeadFactory implements HeadFactory {

    static final HeadPort PLAIN = new HeadPort("kafka", 9092, "Kafka protocol");
    static final HeadPort TLS =
            new HeadPort("kafka-tls", 9093, "Kafka protocol over TLS", Encryption.ALWAYS);

    @Override
    public List<HeadPort> ports() {
        return List.of(PLAIN, TLS);
    }

    @Override
    public String likelyPortOwner() {
        return "a Kafka broker";
    }

    /// `kafka.enabled` applies to both default ports.
    @Override
    public boolean isEnabled(SettingValues values) {
        return (values.isOn("kafka.enabled") && HeadFactory.super.isEnabled(values))
                || hasNamedListeners(values);
    }

    @Override
    public List<Setting> settings() {
        List<Setting> all = new ArrayList<>(ListenerSettings.settings());
        all.addAll(ownSettings());
        all.addAll(OAuthBearerVerifier.settings());
        return all;
    }

    private static List<Setting> ownSettings() {
        return List.of(
                Setting.of(
                        Type.SWITCH,
                        "kafka.create-topics",
                        "true",
                        "Create a missing topic automatically when a Kafka client requests it."),
                Setting.number(
                        "kafka.partitions",
                        "1",
                        "partitions",
                        1,
                        10_000,
                        "Default number of partitions for a new topic."),
                Setting.number(
                        "kafka.transaction-max-timeout-ms",
                        "900000",
                        "milliseconds",
                        1,
                        Integer.MAX_VALUE,
                        "Maximum transaction.timeout.ms that a Kafka producer may request; equivalent to Kafka's transaction.max.timeout.ms."),
                Setting.number(
                        "kafka.max-connections",
                        "10000",
                        "connections",
                        1,
                        1_000_000,
                        "Maximum number of Kafka client connections, across all listeners."),
                Setting.number(
                        "kafka.request-max-bytes",
                        "100MiB",
                        "bytes",
                        1 << 20,
                        100 << 20,
                        "Maximum size of a Kafka request. A larger request closes its connection."));
    }

    @Override
    public List<SettingViolation> check(SettingValues values) {
        List<SettingViolation> problems = new ArrayList<>(listenerSettings(values).problems());
        problems.addAll(OAuthBearerVerifier.check(values));
        return problems;
    }

    @Override
    public Map<String, Integer> plaintextPorts(SettingValues values) {
        Map<String, Integer> plaintext = new LinkedHashMap<>();
        for (KafkaListenerConfig listener : listenerSettings(values).listeners()) {
            if (listener.tls() == null) {
                plaintext.put(listener.id(), listener.port());
            }
        }
        return plaintext;
    }

    private static ListenerSettings listenerSettings(SettingValues values) {
        TlsKeyFiles nodeKeys =
                values.path("tls.certificate")
                        .map(file -> new TlsKeyFiles(file, values.path("tls.key").orElse(file)))
                        .orElse(null);
        return new ListenerSettings(values, values.text("bind"), nodeKeys);
    }

    /// A node with named listeners never starts without them.
    @Override
    public boolean toleratesPortConflict(SettingValues values) {
        return HeadFactory.super.toleratesPortConflict(values) && !hasNamedListeners(values);
    }

    @Override
    public Map<String, String> freePortSettings(SettingValues values) {
        Map<String, String> free = new LinkedHashMap<>(HeadFactory.super.freePortSettings(values));
        free.put(
                ListenerSettings.LISTENERS,
                String.join(
                        ",",
                        values.list(ListenerSettings.LISTENERS).stream()
                                .map(listener -> listener.replaceFirst(":\\d+$", ":0"))
                                .toList()));
        return free;
    }

    private static boolean hasNamedListeners(SettingValues values) {
        return !values.list(ListenerSettings.LISTENERS).isEmpty();
    }

    @Override
    public boolean toleratesPortConflict() {
        return true;
    }

    /// Clients go to the leader of each partition, and one with a single replica has no other.
    @Override
    public boolean keepsClientsDuring(NodeOutage outage) {
        return outage.allowsLeading();
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        SettingValues values = context.settings();
        KafkaConfig config =
                new KafkaConfig(
                        context.node().cluster(),
                        new ListenerSettings(values, context.host(), context.tls()).listeners(),
                        values.isOn("kafka.create-topics"),
                        values.intValue("kafka.partitions"),
                        values.intValue("kafka.max-connections"),
                        values.intValue("kafka.request-max-bytes"),
                        values.intValue("kafka.transaction-max-timeout-ms"));
        return KafkaHead.start(context, config);
    }
}
