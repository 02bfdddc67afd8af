/// Admin API routes for virtual hosts, exchanges, queues, messages and client connections. Start
/// with [MessagingRoutes].
@NullMarked
package io.mainstay.head.http.messaging;

import org.jspecify.annotations.NullMarked;
