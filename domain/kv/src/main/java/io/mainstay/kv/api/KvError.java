package io.mainstay.kv.api;

import io.mainstay.common.Result;

/// The reasons for which a store rejects a request.
public enum KvError implements Result.Reason {
    KEY_NOT_FOUND(Result.Kind.NOT_FOUND),
    LEASE_NOT_FOUND(Result.Kind.NOT_FOUND),
    LEASE_EXISTS(Result.Kind.CONFLICT),
    COMPACTED(Result.Kind.CONFLICT),
    FUTURE_REVISION(Result.Kind.CONFLICT),
    TOO_LARGE(Result.Kind.INVALID),
    NO_SPACE(Result.Kind.LIMIT),
    QUOTA_EXCEEDED(Result.Kind.LIMIT);

    private final Result.Kind kind;

    KvError(Result.Kind kind) {
        this.kind = kind;
    }

    @Override
    public Result.Kind kind() {
        return kind;
    }

    @Override
    public String code() {
        return kind.code();
    }

    public static <T> Result.Rejected<T> leaseNotFound(long id) {
        return new Result.Rejected<>(LEASE_NOT_FOUND, "Lease %x does not exist".formatted(id));
    }
}
