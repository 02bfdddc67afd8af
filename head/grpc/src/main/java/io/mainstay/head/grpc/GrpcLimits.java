package io.mainstay.head.grpc;

/// Limits on what an untrusted gRPC client may send.
final class GrpcLimits {

    /// The registry's own size limits for an instance are lower than this.
    static final int MAX_FRAME_BYTES = 512 << 10;

    /// The first frame arrives before the client is authenticated.
    static final int MAX_HELLO_BYTES = 16 << 10;

    /// A client that leaves more responses unread is throttled. Pushed updates do not count.
    static final int MAX_UNREAD_RESPONSE_BYTES = 64 << 10;

    static final int MAX_METADATA_BYTES = 16 << 10;

    /// A client process needs only one call.
    static final int MAX_CALLS_PER_CONNECTION = 16;

    static final int MAX_SUBSCRIPTIONS = 1_000;
    static final int MAX_INSTANCES = 1_000;
    static final int MAX_CLIENT_ID_CHARS = 128;
    static final int MAX_DESCRIPTION_CHARS = 256;

    /// The time allowed for receiving the first frame and checking the credentials.
    static final long HELLO_TIMEOUT_MS = 10_000;

    private GrpcLimits() {}
}
