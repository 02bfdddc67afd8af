package io.mainstay.registry.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.NumberedEnum;
import io.mainstay.common.StoredInput;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance.Endpoint;
import io.mainstay.registry.api.ServiceInstanceStatus;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.SortedMap;

/// Reads the fields that [RegistryFieldWriter] wrote. Repeated strings are interned to save heap.
public final class RegistryFieldReader extends FieldReader {
    private final StringPool stringPool;

    public RegistryFieldReader(ByteBuffer buffer, StringPool stringPool) {
        super(buffer);
        this.stringPool = stringPool;
    }

    public RegistryFieldReader(StoredInput input, StringPool stringPool) {
        super(input);
        this.stringPool = stringPool;
    }

    @Override
    public String text() {
        return stringPool.intern(super.text());
    }

    public SortedMap<String, String> map() {
        return CompactStringMap.read(this);
    }

    public @Nullable ServiceInstanceStatus statusOrNull() {
        return ServiceInstanceStatus.OrZero.read(this);
    }

    public ServiceInstanceStatus status() {
        return NumberedEnum.of(ServiceInstanceStatus.class, number());
    }

    public Endpoint endpoint() {
        int number = (int) number();
        return new Endpoint(number, flag());
    }

    public LeaseTerms lease() {
        int intervalMs = (int) number();
        return new LeaseTerms(intervalMs, (int) number());
    }

    public InstanceKey key() {
        String namespace = text();
        String service = text();
        return new InstanceKey(namespace, service, text());
    }
}
