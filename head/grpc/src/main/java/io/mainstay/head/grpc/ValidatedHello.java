package io.mainstay.head.grpc;

import io.grpc.Status;
import io.mainstay.common.NamespaceName;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.session.RegistrySessionTerms;
import io.mainstay.registry.v1.Hello;

/// The first frame of a client's gRPC stream (Hello), with its fields validated and its defaults
/// filled in.
record ValidatedHello(
        String clientId, String displayName, String namespace, RegistrySessionTerms terms) {

    private static final int MAX_INTERVAL_MS = 3_600_000;
    private static final int MAX_LEASE_MS = 86_400_000;

    /// @param home the namespace of a Hello that names none
    static ValidatedHello of(Hello hello, String home) throws FrameRejectedException {
        String clientId =
                requireString("client_id", hello.getClientId(), 1, GrpcLimits.MAX_CLIENT_ID_CHARS);
        String description =
                requireString(
                        "description", hello.getDescription(), 0, GrpcLimits.MAX_DESCRIPTION_CHARS);
        String namespace = hello.getNamespace().isEmpty() ? home : hello.getNamespace();
        if (!NamespaceName.isValid(namespace)) {
            throw new FrameRejectedException(
                    Status.INVALID_ARGUMENT, "A namespace must have " + NamespaceName.RULE + ".");
        }
        LeaseTerms defaults = RegistrySessionTerms.DEFAULT.lease();
        int interval =
                requireRange(
                        "beat_interval_ms",
                        hello.getBeatIntervalMs() == 0
                                ? defaults.intervalMs()
                                : hello.getBeatIntervalMs(),
                        100,
                        MAX_INTERVAL_MS);
        int lease =
                requireRange(
                        "lease_ms",
                        hello.getLeaseMs() == 0
                                ? Math.max(defaults.durationMs(), interval)
                                : hello.getLeaseMs(),
                        interval,
                        MAX_LEASE_MS);
        int grace =
                requireRange(
                        "grace_ms",
                        hello.hasGraceMs()
                                ? hello.getGraceMs()
                                : RegistrySessionTerms.DEFAULT.graceMs(),
                        0,
                        RegistrySessionTerms.MAX_GRACE_MS);
        return new ValidatedHello(
                clientId,
                description.isEmpty() ? clientId : description,
                namespace,
                new RegistrySessionTerms(new LeaseTerms(interval, lease), grace));
    }

    private static String requireString(String name, String value, int min, int max)
            throws FrameRejectedException {
        if (value.length() < min
                || value.length() > max
                || value.chars().anyMatch(Character::isISOControl)) {
            throw new FrameRejectedException(
                    Status.INVALID_ARGUMENT,
                    "%s must have %d to %d characters and no control characters."
                            .formatted(name, min, max));
        }
        return value;
    }

    /// @param value unsigned on the wire, so a very large value is negative here
    private static int requireRange(String name, int value, int min, int max)
            throws FrameRejectedException {
        if (value < min || value > max) {
            throw new FrameRejectedException(
                    Status.INVALID_ARGUMENT,
                    "%s is %s; the allowed range is %d to %d."
                            .formatted(name, Integer.toUnsignedString(value), min, max));
        }
        return value;
    }
}
