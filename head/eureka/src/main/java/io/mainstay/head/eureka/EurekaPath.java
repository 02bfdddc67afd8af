package io.mainstay.head.eureka;

import static io.mainstay.registry.api.InstanceKey.DEFAULT_NAMESPACE;

import io.mainstay.common.NamespaceName;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// A parsed Eureka request path. `/eureka` and `/eureka/v2` are equivalent, and a trailing `/` is
/// ignored. The namespace is the user's home unless the path starts with `/ns/{namespace}`.
///
/// @param namespace a valid namespace name
/// @param resource the kind of resource addressed
/// @param app the service name in upper case; empty if the resource has none
/// @param id the instance id, virtual address or batch name; empty if the resource has none
record EurekaPath(String namespace, Resource resource, String app, String id) {

    enum Resource {
        /// `/`, `/eureka`: opened by a browser.
        HOME("/eureka"),
        /// `apps`
        APPS("/eureka/apps"),
        /// `apps/delta`
        DELTA("/eureka/apps/delta"),
        /// `apps/{app}`
        APP("/eureka/apps/{app}"),
        /// `apps/{app}/{id}`
        INSTANCE("/eureka/apps/{app}/{id}"),
        /// `apps/{app}/{id}/status`
        STATUS("/eureka/apps/{app}/{id}/status"),
        /// `apps/{app}/{id}/metadata`
        METADATA("/eureka/apps/{app}/{id}/metadata"),
        /// `instances/{id}`
        ANY_INSTANCE("/eureka/instances/{id}"),
        /// `vips/{address}`
        VIP("/eureka/vips/{address}"),
        /// `svips/{address}`
        SECURE_VIP("/eureka/svips/{address}"),
        /// `peerreplication/batch`
        BATCH("/eureka/peerreplication/batch"),
        /// `asg/{name}/status`: a group is always enabled
        ASG("/eureka/asg/{name}/status"),
        /// Not a Eureka resource.
        NONE("");

        private final String route;

        Resource(String route) {
            this.route = route;
        }

        /// Returns the route name used in traces, the same for all namespaces; empty for `NONE`.
        String route() {
            return route;
        }
    }

    private static final int MAX_SEGMENTS = 8;
    private static final EurekaPath NOT_FOUND =
            new EurekaPath(DEFAULT_NAMESPACE, Resource.NONE, "", "");
    private static final EurekaPath HOME = new EurekaPath(DEFAULT_NAMESPACE, Resource.HOME, "", "");
    private static final EurekaPath FULL_FETCH =
            new EurekaPath(DEFAULT_NAMESPACE, Resource.APPS, "", "");
    private static final EurekaPath DELTA_FETCH =
            new EurekaPath(DEFAULT_NAMESPACE, Resource.DELTA, "", "");
    private static final EurekaPath REPLICATION =
            new EurekaPath(DEFAULT_NAMESPACE, Resource.BATCH, "", "");

    /// @param path the raw path from the request line, without the query
    /// @param home the namespace of a path that names none
    static EurekaPath parse(String path, String home) throws InvalidEurekaInputException {
        List<String> segments = segments(path);
        if (segments.isEmpty()) {
            return HOME;
        }
        if (segments.getFirst().equals("eureka")) {
            return parseResource(home, segments, 1);
        }
        if (segments.size() > 2
                && segments.getFirst().equals("ns")
                && segments.get(2).equals("eureka")) {
            return parseResource(namespace(segments.get(1)), segments, 3);
        }
        return NOT_FOUND;
    }

    private static String namespace(String raw) throws InvalidEurekaInputException {
        String name = PercentCoding.decodeSegment(raw);
        if (!NamespaceName.isValid(name)) {
            throw new InvalidEurekaInputException(
                    "A namespace name must have " + NamespaceName.RULE + ".");
        }
        return name;
    }

    /// @param from the index of the first segment after `eureka`
    private static EurekaPath parseResource(String namespace, List<String> segments, int from)
            throws InvalidEurekaInputException {
        int first = segments.size() > from && segments.get(from).equals("v2") ? from + 1 : from;
        int count = segments.size() - first;
        if (count == 0) {
            return HOME;
        }
        String a = count > 1 ? segments.get(first + 1) : "";
        String b = count > 2 ? segments.get(first + 2) : "";
        String c = count > 3 ? segments.get(first + 3) : "";
        return switch (segments.get(first)) {
            case "apps" -> parseApps(namespace, count, a, b, c);
            case "instances" ->
                    count == 2 ? decoded(namespace, Resource.ANY_INSTANCE, "", a) : NOT_FOUND;
            case "vips" -> count == 2 ? decoded(namespace, Resource.VIP, "", a) : NOT_FOUND;
            case "svips" -> count == 2 ? decoded(namespace, Resource.SECURE_VIP, "", a) : NOT_FOUND;
            case "peerreplication" ->
                    count == 2 && a.equals("batch")
                            ? REPLICATION.withNamespace(namespace)
                            : NOT_FOUND;
            case "asg" ->
                    count == 3 && b.equals("status")
                            ? decoded(namespace, Resource.ASG, "", a)
                            : NOT_FOUND;
            default -> NOT_FOUND;
        };
    }

    private static EurekaPath parseApps(
            String namespace, int count, String app, String id, String subresource)
            throws InvalidEurekaInputException {
        return switch (count) {
            case 1 -> FULL_FETCH.withNamespace(namespace);
            case 2 ->
                    app.equals("delta")
                            ? DELTA_FETCH.withNamespace(namespace)
                            : decoded(namespace, Resource.APP, app, "");
            case 3 -> decoded(namespace, Resource.INSTANCE, app, id);
            case 4 ->
                    switch (subresource) {
                        case "status" -> decoded(namespace, Resource.STATUS, app, id);
                        case "metadata" -> decoded(namespace, Resource.METADATA, app, id);
                        default -> NOT_FOUND;
                    };
            default -> NOT_FOUND;
        };
    }

    /// Returns this object if the namespace is unchanged.
    private EurekaPath withNamespace(String other) {
        return other.equals(namespace) ? this : new EurekaPath(other, resource, app, id);
    }

    private static EurekaPath decoded(String namespace, Resource call, String app, String id)
            throws InvalidEurekaInputException {
        return new EurekaPath(
                namespace,
                call,
                EurekaNameValidator.validate(PercentCoding.decodeSegment(app))
                        .toUpperCase(Locale.ROOT),
                EurekaNameValidator.validate(PercentCoding.decodeSegment(id)));
    }

    /// Splits the path into raw segments, skipping empty ones. Splitting precedes decoding, so that
    /// an encoded slash stays inside its name.
    private static List<String> segments(String path) throws InvalidEurekaInputException {
        List<String> segments = new ArrayList<>(6);
        int at = 0;
        while (at < path.length()) {
            int end = path.indexOf('/', at);
            end = end < 0 ? path.length() : end;
            if (end > at) {
                if (segments.size() == MAX_SEGMENTS) {
                    throw new InvalidEurekaInputException(
                            "The path has more than " + MAX_SEGMENTS + " segments.");
                }
                segments.add(path.substring(at, end));
            }
            at = end + 1;
        }
        return segments;
    }
}
