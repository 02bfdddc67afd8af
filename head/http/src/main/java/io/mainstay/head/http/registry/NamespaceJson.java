package io.mainstay.head.http.registry;

import io.mainstay.registry.api.RegistryView;

/// A namespace of the registry.
record NamespaceJson(String namespace, int services, int instances) {

    static NamespaceJson of(RegistryView view) {

        return new NamespaceJson(
                view.namespace(),
                view.services().size(),
                view.statusCounts().values().stream().mapToInt(Integer::intValue).sum());
    }
}
