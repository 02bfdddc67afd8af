package io.mainstay.gateway.filter;

import io.mainstay.gateway.http.HeaderFields;

/// Records the response to a request with an idempotency key, so that the request is not executed
/// twice. Must be notified exactly once.
///
/// @param id the request's id in the [IdempotencyStore]
public record IdempotencyRecorder(IdempotencyStore store, String id, String fingerprint) {

    /// The maximum size of a stored response body.
    public static final int MAX_BODY_BYTES = 256 << 10;

    /// Records the service's response.
    public void onServiceResponse(int status, HeaderFields fields, byte[] body) {
        if (status == 429 || status == 503) {
            // These statuses mean that the service did not process the request.
            store.release(id);
        } else {
            store.complete(id, fingerprint, new DirectResponse(status, fields.copy(), body));
        }
    }

    /// Handles an error response that the gateway generated itself.
    ///
    /// @param mayHaveReachedService whether a service may have received the request, in which case
    ///     it must not be sent again
    public void onGatewayError(boolean mayHaveReachedService, DirectResponse error) {
        if (mayHaveReachedService) {
            store.complete(id, fingerprint, error);
        } else {
            store.release(id);
        }
    }
}
