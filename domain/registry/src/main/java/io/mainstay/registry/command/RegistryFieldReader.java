package io.mainstay.registry.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.StoredInput;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance.Endpoint;
import io.mainstay.registry.api.ServiceInstanceStatus;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Collections;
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
        int count = count(2);
        if (count == 0) {
            return Collections.emptySortedMap();
        }
        String[] entries = new String[2 * count];
        for (int i = 0; i < entries.length; i++) {
            entries[i] = text();
        }
        return CompactStringMap.of(entries);
    }

    public @Nullable ServiceInstanceStatus statusOrNull() {
        long number = number();
        return number == 0 ? null : InstanceStatusCodec.statusOf(number);
    }

    public ServiceInstanceStatus status() {
        return InstanceStatusCodec.statusOf(number());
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
