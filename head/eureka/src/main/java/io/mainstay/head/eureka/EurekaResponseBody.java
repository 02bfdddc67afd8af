package io.mainstay.head.eureka;

import io.vertx.core.buffer.Buffer;

/// A complete response body. Event loops share it, so nobody may change the bytes.
record EurekaResponseBody(Buffer bytes, boolean isGzipped) {}
