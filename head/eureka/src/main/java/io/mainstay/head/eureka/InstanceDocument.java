package io.mainstay.head.eureka;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// A client's instance document, flattened into string values by path. The JSON and XML readers
/// fill it, and [EurekaRegistrationMapper] converts the values to their types.
///
/// Example paths: `hostName`, `leaseInfo.durationInSecs`, `port.$`, `dataCenterInfo.@class`.
/// Unknown paths are ignored, because newer clients may send more fields.
final class InstanceDocument {

    private static final Set<String> KNOWN_PATHS =
            Set.of(
                    "instanceId",
                    "hostName",
                    "app",
                    "appGroupName",
                    "ipAddr",
                    "sid",
                    "status",
                    "overriddenStatus",
                    "port.$",
                    "port.@enabled",
                    "securePort.$",
                    "securePort.@enabled",
                    "countryId",
                    "dataCenterInfo.@class",
                    "dataCenterInfo.name",
                    "leaseInfo.renewalIntervalInSecs",
                    "leaseInfo.durationInSecs",
                    "homePageUrl",
                    "statusPageUrl",
                    "healthCheckUrl",
                    "secureHealthCheckUrl",
                    "vipAddress",
                    "secureVipAddress",
                    "isCoordinatingDiscoveryServer",
                    "lastDirtyTimestamp",
                    "asgName");

    private final Map<String, String> fields = new HashMap<>();
    private final TreeMap<String, String> metadata = new TreeMap<>();
    private final TreeMap<String, String> dataCenterMetadata = new TreeMap<>();
    private boolean dataCenter;

    /// Stores a value. If a path occurs twice, the last value wins.
    void put(String path, String value) throws InvalidEurekaInputException {
        if (path.startsWith("metadata.")) {
            putBounded(metadata, path.substring("metadata.".length()), value);
        } else if (path.startsWith("dataCenterInfo.metadata.")) {
            putBounded(
                    dataCenterMetadata, path.substring("dataCenterInfo.metadata.".length()), value);
        } else {
            String canonical = canonicalPath(path);
            if (KNOWN_PATHS.contains(canonical)) {
                fields.put(canonical, value);
            }
        }
    }

    /// Records that an object starts at `path`. Its presence can matter even if it is empty.
    void beginObject(String path) {
        dataCenter |= path.equals("dataCenterInfo");
    }

    /// Whether a value at `path` must be a scalar.
    static boolean mustBeScalar(String path) {
        return path.startsWith("metadata.")
                || path.startsWith("dataCenterInfo.metadata.")
                || KNOWN_PATHS.contains(path);
    }

    @Nullable String value(String path) {
        return fields.get(path);
    }

    boolean hasDataCenter() {
        return dataCenter;
    }

    TreeMap<String, String> metadata() {
        return metadata;
    }

    TreeMap<String, String> dataCenterMetadata() {
        return dataCenterMetadata;
    }

    /// Netflix's XML and older JSON write `overriddenstatus`; some clients send a port as a bare
    /// number.
    private static String canonicalPath(String path) {
        return switch (path) {
            case "overriddenstatus" -> "overriddenStatus";
            case "port" -> "port.$";
            case "securePort" -> "securePort.$";
            case "dataCenterInfo.class" -> "dataCenterInfo.@class";
            case "port.enabled" -> "port.@enabled";
            case "securePort.enabled" -> "securePort.@enabled";
            default -> path;
        };
    }

    private static void putBounded(TreeMap<String, String> map, String key, String value)
            throws InvalidEurekaInputException {
        // XStream writes the class of an empty map here.
        if (key.equals("@class")) {
            return;
        }
        map.put(key, value);
        if (map.size() > EurekaLimits.MAX_METADATA_KEYS) {
            throw new InvalidEurekaInputException(
                    "The metadata has more than %d keys."
                            .formatted(EurekaLimits.MAX_METADATA_KEYS));
        }
    }
}
