package io.mainstay.registry.command;

import io.mainstay.common.FieldWriter;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance.Endpoint;
import io.mainstay.registry.api.ServiceInstanceStatus;

import org.jspecify.annotations.Nullable;

import java.util.SortedMap;

/// Writes the registry's field types. A map is a count followed by its pairs in key order, and an
/// absent status is 0.
public final class RegistryFieldWriter extends FieldWriter {

    public RegistryFieldWriter(int expectedBytes) {
        super(expectedBytes);
    }

    @Override
    public RegistryFieldWriter number(long value) {
        super.number(value);
        return this;
    }

    @Override
    public RegistryFieldWriter flag(boolean value) {
        super.flag(value);
        return this;
    }

    @Override
    public RegistryFieldWriter text(String value) {
        super.text(value);
        return this;
    }

    public RegistryFieldWriter map(SortedMap<String, String> entries) {
        CompactStringMap.write(this, entries);
        return this;
    }

    public RegistryFieldWriter status(@Nullable ServiceInstanceStatus status) {
        ServiceInstanceStatus.OrZero.write(this, status);
        return this;
    }

    public RegistryFieldWriter endpoint(Endpoint endpoint) {
        return number(endpoint.number()).flag(endpoint.enabled());
    }

    public RegistryFieldWriter lease(LeaseTerms lease) {
        return number(lease.intervalMs()).number(lease.durationMs());
    }

    public RegistryFieldWriter key(InstanceKey key) {
        return text(key.namespace()).text(key.service()).text(key.instanceId());
    }
}
