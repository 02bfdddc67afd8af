package io.mainstay.head.amqp10.management;

import org.jspecify.annotations.Nullable;

/// @param status an HTTP status code
/// @param body an AMQP value; for an error, its message
public record ManagementResponse(int status, @Nullable Object body) {

    public static final ManagementResponse NO_CONTENT = new ManagementResponse(204, null);
}
