package io.mainstay.head.kafka;

import static io.mainstay.head.kafka.KafkaHeadFactory.PLAIN;
import static io.mainstay.head.kafka.KafkaHeadFactory.TLS;

import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.Setting.Type;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.head.base.AdvertisedAddress;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.base.TlsSettings;
import io.mainstay.head.kafka.KafkaListenerConfig.Authentication;

import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/// Reads the listeners from the node's settings: the two default ports, and named ones in the
/// syntax of Kafka's `listeners`, `advertised.listeners` and `listener.security.protocol.map`.
final class ListenerSettings {

    static final String ADVERTISED_HOST = "kafka.advertised-host";
    static final String LISTENERS = "kafka.listeners";
    static final String ADVERTISED = "kafka.advertised-listeners";
    static final String SECURITY = "kafka.listener-security";
    static final String CERTIFICATES = "kafka.listener-certificates";
    static final String KEYS = "kafka.listener-keys";

    private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{0,31}");
    private static final Pattern PORT = Pattern.compile("\\d{1,5}");
    private static final int MAX_PORT = 65_535;

    private final SettingValues values;
    private final String bind;
    private final @Nullable TlsKeyFiles nodeKeys;
    private final List<SettingViolation> problems = new ArrayList<>();
    private final List<KafkaListenerConfig> listeners = new ArrayList<>();

    /// By upper-case listener name; entries are removed as listeners use them.
    private final Map<String, String> advertised;

    private final Map<String, String> security;
    private final Map<String, String> certificates;
    private final Map<String, String> keys;

    /// @param bind the node's address, for listeners that name none
    /// @param nodeKeys the node's certificate, if it has one
    ListenerSettings(SettingValues values, String bind, @Nullable TlsKeyFiles nodeKeys) {
        this.values = values;
        this.bind = bind;
        this.nodeKeys = nodeKeys;
        this.advertised = byName(ADVERTISED, "://");
        this.security = byName(SECURITY, ":");
        this.certificates = byName(CERTIFICATES, ":");
        this.keys = byName(KEYS, ":");
        addDefault(PLAIN, null);
        addDefault(TLS, nodeKeys);
        byName(LISTENERS, "://").forEach(this::addNamed);
        rejectUnused(ADVERTISED, advertised, "not a listener");
        rejectUnused(SECURITY, security, "not a listener in " + LISTENERS);
        rejectUnused(CERTIFICATES, certificates, "not a TLS listener in " + LISTENERS);
        rejectUnused(KEYS, keys, "not a TLS listener in " + LISTENERS);
    }

    static List<Setting> settings() {
        return List.of(
                Setting.of(
                        Type.TEXT,
                        ADVERTISED_HOST,
                        "",
                        "Host name or address that Kafka clients use to reach this node; use host:port if their port differs too. If empty, advertised-host, or the address that the client connected to."),
                list(
                        LISTENERS,
                        "Named Kafka listeners in addition to the two default ports, each as NAME://host:port. Without a host, a listener binds to the address in the bind setting."),
                list(
                        ADVERTISED,
                        "Addresses advertised to the clients of each listener, as NAME://host or NAME://host:port. The default ports are named kafka and kafka-tls."),
                list(
                        SECURITY,
                        "Security protocol of each named listener, as NAME:PROTOCOL with PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL. The first two accept every client as User:ANONYMOUS."),
                list(
                        CERTIFICATES,
                        "PEM certificate chains of named TLS listeners, each as NAME:path; default: tls.certificate."),
                list(KEYS, "PEM private keys for kafka.listener-certificates, each as NAME:path."));
    }

    private static Setting list(String key, String description) {
        return Setting.of(Type.LIST, key, "", description);
    }

    /// Returns the listeners, which are valid only if there are no [#problems].
    List<KafkaListenerConfig> listeners() {
        return List.copyOf(listeners);
    }

    List<SettingViolation> problems() {
        return List.copyOf(problems);
    }

    private Map<String, String> byName(String key, String separator) {
        Map<String, String> found = new LinkedHashMap<>();
        for (String entry : values.list(key)) {
            int index = entry.indexOf(separator);
            if (index < 0 || !NAME.matcher(entry.substring(0, index)).matches()) {
                reject(
                        key,
                        "has the invalid entry '%s' (expected: a listener name, '%s' and a value)",
                        entry,
                        separator);
                continue;
            }
            String name = entry.substring(0, index).toUpperCase(Locale.ROOT);
            if (found.put(name, entry.substring(index + separator.length())) != null) {
                reject(key, "names %s twice", name);
            }
        }
        return found;
    }

    /// `kafka.enabled` applies to both default ports.
    private void addDefault(HeadPort port, @Nullable TlsKeyFiles tls) {
        AdvertisedAddress address = advertised(port.id().toUpperCase(Locale.ROOT));
        String defaultHost = values.text(ADVERTISED_HOST);
        if (!defaultHost.isEmpty()
                && AdvertisedAddress.parse(defaultHost) == null
                && port.equals(PLAIN)) {
            reject(
                    ADVERTISED_HOST,
                    "has the invalid value '%s' (allowed: host, or host:port with a port from 1 to 65535)",
                    defaultHost);
        }
        if (values.isOn("kafka.enabled")
                && port.isEnabled(values)
                && (port.equals(PLAIN) || tls != null)) {
            listeners.add(
                    new KafkaListenerConfig(
                            port.id(),
                            bind,
                            port.port(values),
                            address == null
                                    ? AdvertisedAddress.of(values, ADVERTISED_HOST)
                                    : address,
                            tls,
                            Authentication.NODE_DEFAULT));
        }
    }

    private void addNamed(String name, String address) {
        if (name.equalsIgnoreCase(PLAIN.id()) || name.equalsIgnoreCase(TLS.id())) {
            reject(LISTENERS, "names %s, which is a default port; choose another name", name);
            return;
        }
        AdvertisedAddress advertisedAddress = advertised(name);
        SecurityProtocol protocol = protocol(name);
        boolean encrypted =
                protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL;
        if (!encrypted && TlsSettings.isRequired(values)) {
            reject(
                    LISTENERS,
                    "has the plaintext listener %s, but tls.required is true; remove it, or use SSL or SASL_SSL",
                    name);
        }
        TlsKeyFiles tls = encrypted ? tls(name) : null;
        int colon = address.lastIndexOf(':');
        String digits = address.substring(colon + 1);
        AdvertisedAddress host =
                AdvertisedAddress.parse(colon > 0 ? address.substring(0, colon) : "");
        if (colon < 0
                || !PORT.matcher(digits).matches()
                || Integer.parseInt(digits) > MAX_PORT
                || (colon > 0 && (host == null || host.port() != 0))) {
            reject(
                    LISTENERS,
                    "has the invalid entry '%s://%s' (allowed: NAME://host:port or NAME://:port)",
                    name,
                    address);
            return;
        }
        boolean anonymous =
                protocol == SecurityProtocol.PLAINTEXT || protocol == SecurityProtocol.SSL;
        KafkaListenerConfig listener =
                new KafkaListenerConfig(
                        "kafka." + name.toLowerCase(Locale.ROOT),
                        host == null ? bind : host.host(),
                        Integer.parseInt(digits),
                        advertisedAddress,
                        tls,
                        anonymous ? Authentication.NONE : Authentication.SASL);
        listeners.stream()
                .filter(other -> conflicts(listener, other))
                .forEach(
                        other ->
                                reject(
                                        LISTENERS,
                                        "gives %s port %d, which listener %s already uses; set kafka.enabled=false to turn the default ports off",
                                        name,
                                        listener.port(),
                                        other.id()));
        listeners.add(listener);
    }

    private static boolean conflicts(KafkaListenerConfig one, KafkaListenerConfig other) {
        return one.port() != 0
                && one.port() == other.port()
                && (one.host().equals(other.host())
                        || isWildcard(one.host())
                        || isWildcard(other.host()));
    }

    private static boolean isWildcard(String host) {
        return host.equals("0.0.0.0") || host.matches("[0:]*:[0:]*");
    }

    private @Nullable AdvertisedAddress advertised(String name) {
        String text = advertised.remove(name);
        AdvertisedAddress parsed = text == null ? null : AdvertisedAddress.parse(text);
        if (text != null && (parsed == null || isWildcard(parsed.host()))) {
            reject(
                    ADVERTISED,
                    "has the invalid entry '%s://%s' (allowed: a host that clients can reach, with an optional port)",
                    name,
                    text);
        }
        return parsed;
    }

    /// As in Kafka, a listener that is named after a protocol needs no entry.
    private SecurityProtocol protocol(String name) {
        String given = security.remove(name);
        String wanted = given == null ? name : given.toUpperCase(Locale.ROOT);
        if (SecurityProtocol.names().contains(wanted)) {
            return SecurityProtocol.forName(wanted);
        }
        reject(SECURITY, "needs %s:PLAINTEXT, %<s:SSL, %<s:SASL_PLAINTEXT or %<s:SASL_SSL", name);
        return SecurityProtocol.SASL_PLAINTEXT;
    }

    private @Nullable TlsKeyFiles tls(String name) {
        String certificate = certificates.remove(name);
        String key = keys.remove(name);
        if (certificate != null && key != null) {
            return new TlsKeyFiles(Path.of(certificate), Path.of(key));
        }
        if (certificate != null || key != null) {
            reject(CERTIFICATES, "and %s must both name %s, or neither", KEYS, name);
        } else if (nodeKeys == null) {
            reject(
                    CERTIFICATES,
                    "or tls.certificate must have a certificate for the listener %s",
                    name);
        }
        return nodeKeys;
    }

    private void rejectUnused(String key, Map<String, String> unused, String description) {
        unused.keySet().forEach(name -> reject(key, "names %s, which is %s", name, description));
    }

    private void reject(String key, String message, Object... arguments) {
        problems.add(new SettingViolation(key, key + " " + message.formatted(arguments)));
    }
}
