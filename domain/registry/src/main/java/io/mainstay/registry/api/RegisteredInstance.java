package io.mainstay.registry.api;

import io.mainstay.common.codec.CodedBy;
import io.mainstay.registry.command.CompactStringMap;

import org.jspecify.annotations.Nullable;

import java.util.SortedMap;
import java.util.stream.Stream;

/// A service instance as its owner registered it, plus the fields that the registry adds.
/// Immutable, and equal on every replica.
///
/// @param key the instance's identity
/// @param holder the sender of its heartbeats: the instance itself for a Eureka client, the lease
///     of the connection for a streaming client
/// @param host host name
/// @param ip IP address as a string
/// @param port plain port; `securePort` is the TLS port. A disabled endpoint is still listed
/// @param vip comma-separated virtual addresses; empty if none
/// @param zone empty if unknown
/// @param weight share of traffic, 0 to 10,000, by default 100. An operator's weight overrides the
///     owner's; see [#ownerWeight()]
/// @param labels properties that selectors can match
/// @param metadata the owner's free-form strings, sorted by key
/// @param attributes protocol-specific properties, under that protocol's names
///     (`eureka.homePageUrl`)
/// @param declared the status that the owner reported, or that an operator set afterwards
/// @param override an operator's status, which overrides the owner's UP or OUT_OF_SERVICE; `null`
///     if none
/// @param lease see [LeaseTerms]
/// @param registeredMs the leader's Unix time of this registration; `upSinceMs` is the time of the
///     first UP, 0 if never
/// @param changedMs time of the last change that subscribers saw
/// @param ownerStampMs the owner's own timestamp (Eureka: lastDirtyTimestamp)
/// @param revision raft offset of the last change to this instance
/// @param registration raft offset of its last register command. An eviction carries this offset,
///     and is rejected if the instance has registered again since
public record RegisteredInstance(
        InstanceKey key,
        String holder,
        String host,
        String ip,
        Endpoint port,
        Endpoint securePort,
        String vip,
        String secureVip,
        String zone,
        int weight,
        @CodedBy(CompactStringMap.class) SortedMap<String, String> labels,
        @CodedBy(CompactStringMap.class) SortedMap<String, String> metadata,
        @CodedBy(CompactStringMap.class) SortedMap<String, String> attributes,
        ServiceInstanceStatus declared,
        @Nullable ServiceInstanceStatus override,
        LeaseTerms lease,
        long registeredMs,
        long upSinceMs,
        long changedMs,
        long ownerStampMs,
        long revision,
        long registration) {

    /// The attribute that stores the owner's weight while an operator's weight is in effect.
    public static final String OWNER_WEIGHT_ATTRIBUTE = "operator.ownWeight";

    /// The attribute that stores the owner's status while an operator's status is in effect.
    public static final String OWNER_STATUS_ATTRIBUTE = "operator.ownStatus";

    /// Returns the status that the owner reported. An override from before format level 6 hides it.
    public ServiceInstanceStatus ownerStatus() {
        String stored = attributes.get(OWNER_STATUS_ATTRIBUTE);
        return stored == null
                ? declared
                : Stream.of(ServiceInstanceStatus.values())
                        .filter(status -> status.name().equals(stored))
                        .findFirst()
                        .orElse(declared);
    }

    /// Returns the weight that the owner set, ignoring any override by an operator.
    public int ownerWeight() {
        String stored = attributes.get(OWNER_WEIGHT_ATTRIBUTE);
        return stored == null ? weight : Integer.parseInt(stored);
    }

    /// Returns whether an operator has overridden the weight.
    public boolean isWeightOverridden() {
        return attributes.containsKey(OWNER_WEIGHT_ATTRIBUTE);
    }

    /// Returns the effective status, which subscribers act on.
    public ServiceInstanceStatus status() {
        return status(declared, override);
    }

    /// Returns whether the owner must report its status again, as after an override is cleared.
    public boolean isAwaitingStatus() {
        return declared == ServiceInstanceStatus.UNKNOWN
                && override != ServiceInstanceStatus.UNKNOWN;
    }

    /// Computes the effective status as Eureka does: the owner's DOWN, STARTING or UNKNOWN always
    /// wins, and an override replaces only UP or OUT_OF_SERVICE.
    public static ServiceInstanceStatus status(
            ServiceInstanceStatus declared, @Nullable ServiceInstanceStatus override) {
        return switch (declared) {
            case DOWN, STARTING, UNKNOWN -> declared;
            case UP, OUT_OF_SERVICE -> override != null ? override : declared;
        };
    }

    /// @param number 0 to 65535
    public record Endpoint(int number, boolean enabled) {}
}
