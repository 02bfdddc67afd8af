package io.mainstay.head.http.messaging;

/// A limit of a user.
///
/// @param most the maximum. A negative value was set through RabbitMQ's API, and means unlimited
record UserLimitJson(String user, String limit, long most) {}
