package io.mainstay.head.eureka;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegisteredInstance.Endpoint;
import io.mainstay.registry.api.ServiceInstanceStatus;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.TreeMap;

/// Converts a client's instance document to a registration. The validations, their order and their
/// messages match Netflix's server.
///
/// Eureka-specific fields are stored as attributes with the prefix `eureka.`, where
/// [EurekaInstanceFields] reads them.
final class EurekaRegistrationMapper {

    static final String ATTRIBUTE_PREFIX = "eureka.";
    static final String DATA_CENTER_METADATA = "eureka.dataCenterInfo.metadata.";

    /// Marks an instance that was replicated from a peer. It is not replicated back.
    static final String REPLICATED_ATTRIBUTE = "eureka.copy";

    /// Netflix's defaults for a client that sends no port.
    private static final int DEFAULT_PORT = 7001;

    private static final int DEFAULT_SECURE_PORT = 7002;
    private static final int DEFAULT_RENEWAL_SECONDS = 30;
    private static final int DEFAULT_DURATION_SECONDS = 90;
    private static final int DEFAULT_WEIGHT = 100;

    private static final String[] ATTRIBUTES = {
        "appGroupName",
        "sid",
        "countryId",
        "dataCenterInfo.@class",
        "dataCenterInfo.name",
        "homePageUrl",
        "statusPageUrl",
        "healthCheckUrl",
        "secureHealthCheckUrl",
        "isCoordinatingDiscoveryServer",
        "asgName"
    };

    private EurekaRegistrationMapper() {}

    /// @param app the service name from the path, in upper case
    /// @param replicated whether a peer sent the document rather than the instance's owner
    static InstanceRegistration toRegistration(
            InstanceDocument document, String namespace, String app, boolean replicated)
            throws InvalidEurekaInputException {
        String host = stringOrEmpty(document, "hostName");
        String id = id(document, host);
        require(!id.isBlank(), "Missing instanceId");
        require(!host.isBlank(), "Missing hostname");
        String ip = stringOrEmpty(document, "ipAddr");
        require(!ip.isBlank(), "Missing ip address");
        String name = stringOrEmpty(document, "app").toUpperCase(Locale.ROOT);
        require(!name.isBlank(), "Missing appName");
        require(
                name.equals(app),
                "Mismatched appName, expecting %s but was %s".formatted(app, name));
        require(document.hasDataCenter(), "Missing dataCenterInfo");
        require(
                !stringOrEmpty(document, "dataCenterInfo.name").isBlank(),
                "Missing dataCenterInfo Name");
        EurekaNameValidator.validate(id);
        String zone = document.metadata().get("zone");
        return new InstanceRegistration(
                new InstanceKey(namespace, app, id),
                id,
                host,
                ip,
                endpoint(document, "port", DEFAULT_PORT, true),
                endpoint(document, "securePort", DEFAULT_SECURE_PORT, false),
                stringOrEmpty(document, "vipAddress"),
                stringOrEmpty(document, "secureVipAddress"),
                zone == null ? "" : zone,
                DEFAULT_WEIGHT,
                new TreeMap<>(),
                document.metadata(),
                attributes(document, replicated),
                parseStatus(document.value("status"), ServiceInstanceStatus.UP),
                override(document),
                lease(document),
                number(document, "lastDirtyTimestamp", 0));
    }

    /// Keeps the existing status if an instance that is UP or OUT_OF_SERVICE re-registers as
    /// either, as Netflix's server does. Only an operator's override switches between the two. Not
    /// applied to registrations replicated from a peer.
    static InstanceRegistration keepExistingStatus(
            InstanceRegistration r, @Nullable RegisteredInstance existing) {
        if (existing == null
                || existing.override() != null
                || r.override() != null
                || !isUpOrOutOfService(existing.status())
                || !isUpOrOutOfService(r.declared())
                || existing.status() == r.declared()) {
            return r;
        }
        return r.withDeclared(existing.status());
    }

    private static boolean isUpOrOutOfService(ServiceInstanceStatus status) {
        return status == ServiceInstanceStatus.UP || status == ServiceInstanceStatus.OUT_OF_SERVICE;
    }

    /// Parses a status as Eureka does: an unrecognized value means UNKNOWN.
    static ServiceInstanceStatus parseStatus(
            @Nullable String value, ServiceInstanceStatus defaultValue) {
        if (value == null || value.isBlank()) {
            return defaultValue;
        }
        for (ServiceInstanceStatus status : ServiceInstanceStatus.values()) {
            if (status.name().equalsIgnoreCase(value.strip())) {
                return status;
            }
        }
        return ServiceInstanceStatus.UNKNOWN;
    }

    /// Without an `instanceId`, falls back to the id in the data center metadata, then to the host
    /// name.
    private static String id(InstanceDocument document, String host) {
        String id = stringOrEmpty(document, "instanceId");
        if (!id.isBlank()) {
            return id;
        }
        String amazon = document.dataCenterMetadata().get("instance-id");
        return amazon == null || amazon.isBlank() ? host : amazon;
    }

    private static Endpoint endpoint(
            InstanceDocument document, String name, int defaultPort, boolean defaultEnabled)
            throws InvalidEurekaInputException {
        long port = number(document, name + ".$", defaultPort);
        require(
                port >= 0 && port <= 65_535,
                "%s is out of range: %d (allowed: 0 to 65535)".formatted(name, port));
        String enabled = document.value(name + ".@enabled");
        return new Endpoint(
                (int) port, enabled == null ? defaultEnabled : Boolean.parseBoolean(enabled));
    }

    /// Clamps invalid values to the registry's range instead of rejecting them, because Netflix's
    /// server accepts them too.
    private static LeaseTerms lease(InstanceDocument document) throws InvalidEurekaInputException {
        long interval = number(document, "leaseInfo.renewalIntervalInSecs", 0);
        long duration = number(document, "leaseInfo.durationInSecs", 0);
        interval = Math.clamp(interval <= 0 ? DEFAULT_RENEWAL_SECONDS : interval, 1, 3_600);
        duration = duration <= 0 ? DEFAULT_DURATION_SECONDS : duration;
        duration = Math.clamp(duration, interval, 86_400);
        return new LeaseTerms((int) interval * 1_000, (int) duration * 1_000);
    }

    /// Returns whether the instance registered here rather than at a peer.
    static boolean isLocallyOwned(RegisteredInstance instance) {
        return !instance.attributes().containsKey(REPLICATED_ATTRIBUTE);
    }

    /// A missing status, or UNKNOWN, means no override.
    static @Nullable ServiceInstanceStatus override(InstanceDocument document) {
        ServiceInstanceStatus override =
                parseStatus(document.value("overriddenStatus"), ServiceInstanceStatus.UNKNOWN);
        return override == ServiceInstanceStatus.UNKNOWN ? null : override;
    }

    private static TreeMap<String, String> attributes(
            InstanceDocument document, boolean replicated) {
        TreeMap<String, String> attributes = new TreeMap<>();
        if (replicated) {
            attributes.put(REPLICATED_ATTRIBUTE, "true");
        }
        for (String name : ATTRIBUTES) {
            String value = document.value(name);
            if (value != null) {
                attributes.put(ATTRIBUTE_PREFIX + name, value);
            }
        }
        document.dataCenterMetadata()
                .forEach((key, value) -> attributes.put(DATA_CENTER_METADATA + key, value));
        return attributes;
    }

    private static String stringOrEmpty(InstanceDocument document, String path) {
        String value = document.value(path);
        return value == null ? "" : value;
    }

    private static long number(InstanceDocument document, String path, long defaultValue)
            throws InvalidEurekaInputException {
        String value = document.value(path);
        if (value == null || value.isBlank()) {
            return defaultValue;
        }
        try {
            return Long.parseLong(value.strip());
        } catch (NumberFormatException malformed) {
            throw new InvalidEurekaInputException(
                    "%s must be an integer.".formatted(path), malformed);
        }
    }

    private static void require(boolean condition, String message)
            throws InvalidEurekaInputException {
        if (!condition) {
            throw new InvalidEurekaInputException(message);
        }
    }
}
