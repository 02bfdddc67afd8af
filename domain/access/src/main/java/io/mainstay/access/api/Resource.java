package io.mainstay.access.api;

import io.mainstay.common.NamespaceName;

import java.util.Locale;

/// The object of a request.
///
/// @param namespace empty if the resource is in no namespace, so that the role alone decides
/// @param name empty for all resources of the type in the namespace
public record Resource(ResourceType type, String namespace, String name) {

    public static final String DEFAULT_NAMESPACE = NamespaceName.DEFAULT;

    public static final Resource CLUSTER = global(ResourceType.CLUSTER, "");

    /// Returns a resource that is in no namespace.
    public static Resource global(ResourceType type, String name) {
        return new Resource(type, "", name);
    }

    /// Returns a resource in [#DEFAULT_NAMESPACE].
    public static Resource inDefault(ResourceType type, String name) {
        return new Resource(type, DEFAULT_NAMESPACE, name);
    }

    /// Returns a description for logs, such as `topic 'orders' in namespace 'default'`.
    @Override
    public String toString() {
        return type.name().toLowerCase(Locale.ROOT).replace('_', ' ')
                + (name.isEmpty() ? "" : " '" + name + "'")
                + (namespace.isEmpty() ? "" : " in namespace '" + namespace + "'");
    }
}
