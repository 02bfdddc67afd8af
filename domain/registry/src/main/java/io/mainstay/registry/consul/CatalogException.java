package io.mainstay.registry.consul;

import io.mainstay.common.Result;

/// Fails a future of the catalog.
public final class CatalogException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final Result.Kind kind;

    CatalogException(Result.Kind kind, String message) {
        super(message, null, false, false);
        this.kind = kind;
    }

    /// A write that fails as `UNAVAILABLE` may have been applied.
    public Result.Kind kind() {
        return kind;
    }

    static <T> T unwrap(Result<T> result) {
        return switch (result) {
            case Result.Applied<T>(T value) -> value;
            case Result.Rejected<T> rejected ->
                    throw new CatalogException(rejected.kind(), rejected.message());
            case Result.Unknown<T>(String message) ->
                    throw new CatalogException(Result.Kind.UNAVAILABLE, message);
        };
    }
}
