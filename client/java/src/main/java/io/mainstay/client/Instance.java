package io.mainstay.client;

import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// One instance of a service. Immutable; `equals` compares all components.
///
/// @param service the service name in lower case; service names are case-insensitive
/// @param instanceId unique within the service
/// @param host the host name
/// @param ip the IP address as a string
/// @param port the plaintext port; 0 if none
/// @param securePort the TLS port; 0 if none
/// @param zone empty if unknown
/// @param weight the relative share of traffic, 0 to 10,000; the default is 100
/// @param labels properties that a [Selector] can match
/// @param metadata free-form properties set by the instance
/// @param status in a registration, the status that the instance reports; in a view, the effective
///     status, including an operator's override
/// @param revision the raft offset of the last change; 0 in a registration
public record Instance(
        String service,
        String instanceId,
        String host,
        String ip,
        int port,
        int securePort,
        String zone,
        int weight,
        SortedMap<String, String> labels,
        SortedMap<String, String> metadata,
        InstanceStatus status,
        long revision) {

    public static final int USUAL_WEIGHT = 100;
    public static final int MAX_WEIGHT = 10_000;

    /// @throws IllegalArgumentException if a component is invalid
    public Instance {
        if (service.isBlank() || instanceId.isBlank() || host.isBlank()) {
            throw new IllegalArgumentException(
                    "The service, instance id and host of an instance must not be blank.");
        }
        service = service.toLowerCase(Locale.ROOT);
        requirePort("port", port);
        requirePort("securePort", securePort);
        if (weight < 0 || weight > MAX_WEIGHT) {
            throw new IllegalArgumentException(
                    "Invalid weight %d (allowed: 0 to %d).".formatted(weight, MAX_WEIGHT));
        }
        labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
        metadata = Collections.unmodifiableSortedMap(new TreeMap<>(metadata));
    }

    private static void requirePort(String name, int port) {
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException(
                    "Invalid %s %d (allowed: 1 to 65535, or 0 for none).".formatted(name, port));
        }
    }

    public static Builder of(String service, String instanceId, String host, int port) {
        return new Builder(service, instanceId, host, port);
    }

    public Instance withStatus(InstanceStatus other) {
        return new Instance(
                service,
                instanceId,
                host,
                ip,
                port,
                securePort,
                zone,
                weight,
                labels,
                metadata,
                other,
                revision);
    }

    /// Returns the port to call: the TLS port if there is one, otherwise the plaintext port.
    public int callPort() {
        return securePort > 0 ? securePort : port;
    }

    public boolean secure() {
        return securePort > 0;
    }

    /// Sets the optional properties of an instance.
    public static final class Builder {
        private final String service;
        private final String instanceId;
        private final String host;
        private final int port;
        private String ip;
        private int securePort;
        private String zone = "";
        private int weight = USUAL_WEIGHT;
        private final Map<String, String> labels = new TreeMap<>();
        private final Map<String, String> metadata = new TreeMap<>();
        private InstanceStatus status = InstanceStatus.UP;

        private Builder(String service, String instanceId, String host, int port) {
            this.service = service;
            this.instanceId = instanceId;
            this.host = host;
            this.ip = host;
            this.port = port;
        }

        public Builder ip(String address) {
            ip = address;
            return this;
        }

        public Builder securePort(int number) {
            securePort = number;
            return this;
        }

        public Builder zone(String name) {
            zone = name;
            return this;
        }

        public Builder weight(int value) {
            weight = value;
            return this;
        }

        public Builder label(String key, String value) {
            labels.put(key, value);
            return this;
        }

        public Builder labels(Map<String, String> entries) {
            labels.putAll(entries);
            return this;
        }

        public Builder metadata(String key, String value) {
            metadata.put(key, value);
            return this;
        }

        public Builder metadata(Map<String, String> entries) {
            metadata.putAll(entries);
            return this;
        }

        public Builder status(InstanceStatus value) {
            status = value;
            return this;
        }

        /// @throws IllegalArgumentException if a component is invalid
        public Instance build() {
            return new Instance(
                    service,
                    instanceId,
                    host,
                    ip,
                    port,
                    securePort,
                    zone,
                    weight,
                    new TreeMap<>(labels),
                    new TreeMap<>(metadata),
                    status,
                    0);
        }
    }
}
