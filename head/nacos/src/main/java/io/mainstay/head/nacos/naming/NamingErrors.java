package io.mainstay.head.nacos.naming;

import io.mainstay.common.Result;
import io.mainstay.head.nacos.wire.NacosException;

import org.jspecify.annotations.Nullable;

/// The naming error codes of the v2 and v3 APIs, and the mapping of the registry's outcomes.
final class NamingErrors {

    static final int WEIGHT = 21001;
    static final int METADATA = 21002;
    static final int INSTANCE_NOT_FOUND = 21003;
    static final int INSTANCE = 21004;
    static final int SELECTOR = 21006;
    static final int SERVICE_EXISTS = 21007;
    static final int SERVICE_NOT_FOUND = 21008;
    static final int SERVICE_NOT_EMPTY = 21009;
    static final int GENERIC = 30000;

    private NamingErrors() {}

    /// Returns `null` if the change succeeded, or its instance no longer exists.
    static @Nullable NacosException of(Result<Long> outcome) {
        return outcome.isRejectedAs(Result.Kind.NOT_FOUND) ? null : NacosException.of(outcome);
    }
}
