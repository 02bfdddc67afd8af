package io.mainstay.registry.consul;

import io.mainstay.registry.api.ConsulAttributes;
import io.mainstay.registry.api.ConsulInstance;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegisteredInstance;

/// A stored instance, and its decoded attributes.
public record CatalogEntry(RegisteredInstance stored, ConsulInstance instance) {
    static CatalogEntry declared(RegisteredInstance stored) {
        return new CatalogEntry(stored, ConsulAttributes.declared(stored));
    }

    /// See [ConsulInstance#of].
    public static CatalogEntry effective(RegisteredInstance stored) {
        return new CatalogEntry(stored, ConsulInstance.of(stored));
    }

    public InstanceKey key() {
        return stored.key();
    }

    public long createIndex() {
        return CatalogSnapshot.indexOf(ConsulAttributes.createdRevision(stored));
    }

    public long modifyIndex() {
        return CatalogSnapshot.indexOf(stored.revision());
    }
}
