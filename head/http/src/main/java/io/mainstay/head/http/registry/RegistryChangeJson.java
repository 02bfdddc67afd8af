package io.mainstay.head.http.registry;

import io.mainstay.registry.api.RegistryView.Change;

/// The data of a `change` event.
record RegistryChangeJson(String kind, long sequence, long atMs, InstanceJson instance) {

    static RegistryChangeJson of(Change change) {

        return new RegistryChangeJson(
                change.kind().name(),
                change.sequence(),
                change.atMs(),
                InstanceJson.of(change.instance(), null));
    }
}
