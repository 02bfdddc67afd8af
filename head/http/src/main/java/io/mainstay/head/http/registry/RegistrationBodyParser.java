package io.mainstay.head.http.registry;

import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.JsonRequestBody;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceOverrides;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance.Endpoint;
import io.mainstay.registry.api.ServiceInstanceStatus;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Locale;
import java.util.TreeMap;

/// Parses a manual registration from the body of `PUT instances/{service}/{id}`.
///
/// No client sends heartbeats for such an instance, so its lease defaults to the maximum of one
/// day. Repeating the request restarts the lease. There is no infinite lease, so that forgotten
/// instances expire.
final class RegistrationBodyParser {

    /// Fits three maps of 64 KiB, plus quotes and escapes.
    static final int MAX_BYTES = 512 << 10;

    private static final int MAX_LEASE_MS = 86_400_000;
    private static final int MAX_INTERVAL_MS = 3_600_000;
    private static final int MIN_LEASE_MS = 100;
    private static final int DEFAULT_WEIGHT = 100;
    private static final int MAX_WEIGHT = 10_000;
    private static final int MAX_PORT = 65_535;

    private RegistrationBodyParser() {}

    /// @param key the instance key; its service name is upper-cased, as Eureka clients do, so that
    ///     one service does not appear under two names
    static InstanceRegistration parse(InstanceKey key, JsonRequestBody body)
            throws BadRequestException {
        String service = key.service().toUpperCase(Locale.ROOT);
        String host = body.requiredString("host");
        int durationMs = body.intValue("leaseDurationMs", MIN_LEASE_MS, MAX_LEASE_MS, MAX_LEASE_MS);
        int intervalMs =
                body.intValue(
                        "leaseIntervalMs",
                        MIN_LEASE_MS,
                        Math.min(durationMs, MAX_INTERVAL_MS),
                        Math.min(durationMs, MAX_INTERVAL_MS));
        TreeMap<String, String> attributes = new TreeMap<>(body.stringMap("attributes"));
        attributes.keySet().removeIf(InstanceOverrides::isReserved);
        InstanceRegistration registration =
                new InstanceRegistration(
                        new InstanceKey(key.namespace(), service, key.instanceId()),
                        key.instanceId(),
                        host,
                        body.string("ip", host),
                        endpoint(body, "port"),
                        endpoint(body, "securePort"),
                        // Spring's clients look up services by this name.
                        body.string("vip", service),
                        body.string("secureVip", service),
                        body.string("zone", ""),
                        body.intValue("weight", 0, MAX_WEIGHT, DEFAULT_WEIGHT),
                        body.stringMap("labels"),
                        body.stringMap("metadata"),
                        attributes,
                        parseStatus(body.string("status", ServiceInstanceStatus.UP.name())),
                        null,
                        new LeaseTerms(intervalMs, durationMs),
                        0);
        body.rejectUnknownFields();
        if (!registration.port().enabled() && !registration.securePort().enabled()) {
            throw new BadRequestException("port", "port is missing", "port, securePort or both");
        }
        return registration;
    }

    private static Endpoint endpoint(JsonRequestBody body, String name) throws BadRequestException {
        int port = body.intValue(name, 0, MAX_PORT, 0);
        return new Endpoint(port, port > 0);
    }

    /// @param value a query parameter
    static int parseWeight(String value) throws BadRequestException {
        if (value.matches("[0-9]{1,5}") && Integer.parseInt(value) <= MAX_WEIGHT) {
            return Integer.parseInt(value);
        }
        throw new BadRequestException(
                "weight", "weight has an invalid value: '" + value + "'", "0 to " + MAX_WEIGHT);
    }

    static ServiceInstanceStatus parseStatus(@Nullable String value) throws BadRequestException {
        for (ServiceInstanceStatus status : ServiceInstanceStatus.values()) {
            if (status.name().equals(value)) {
                return status;
            }
        }
        throw new BadRequestException(
                "status",
                "status has an invalid value: '" + value + "'",
                Arrays.toString(ServiceInstanceStatus.values()));
    }
}
