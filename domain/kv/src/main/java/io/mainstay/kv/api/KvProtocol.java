package io.mainstay.kv.api;

import io.mainstay.common.NumberedEnum;

import java.util.Locale;

/// The protocol that owns a store. Their revisions and leases differ, so they share no keys.
public enum KvProtocol implements NumberedEnum {
    ETCD(1),
    CONSUL(2);

    private final int number;

    KvProtocol(int number) {
        this.number = number;
    }

    @Override
    public int number() {
        return number;
    }

    public String externalName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Whether the start and the end of a lease take a revision even if no key changes.
    public boolean hasLeaseRevisions() {
        return this == CONSUL;
    }
}
