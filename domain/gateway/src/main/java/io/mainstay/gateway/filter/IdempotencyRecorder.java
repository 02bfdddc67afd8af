package io.mainstay.gateway.filter;

import io.mainstay.gateway.http.HeaderFields;

/// Takes the one answer of a request that must not be made twice. It is told once.
///
/// @param id of the request in [IdempotencyStore]
public record IdempotencyRecorder(IdempotencyStore store, String id, String fingerprint) {

    /// Of a body that is kept.
    public static final int MAX_BODY_BYTES = 256 << 10;

    /// The service has answered.
    public void onServiceResponse(int status, HeaderFields fields, byte[] body) {
        if (status == 429 || status == 503) {
            // It says that it has done nothing.
            store.release(id);
        } else {
            store.complete(id, fingerprint, new DirectResponse(status, fields.copy(), body));
        }
    }

    /// The gateway has answered.
    ///
    /// @param mayHaveReachedService whether a service may have heard of the request: then nobody
    ///     may send it once more
    public void onGatewayError(boolean mayHaveReachedService, DirectResponse error) {
        if (mayHaveReachedService) {
            store.complete(id, fingerprint, error);
        } else {
            store.release(id);
        }
    }
}
