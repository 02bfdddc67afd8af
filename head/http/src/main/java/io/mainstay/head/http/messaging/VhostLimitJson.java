package io.mainstay.head.http.messaging;

/// A limit of a virtual host.
///
/// @param most the maximum. A negative value was set through RabbitMQ's API, and means unlimited
record VhostLimitJson(String vhost, String limit, long most) {}
