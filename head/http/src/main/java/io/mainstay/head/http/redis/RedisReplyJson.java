package io.mainstay.head.http.redis;

/// The reply to a command, in the layout of `redis-cli`.
record RedisReplyJson(String text, boolean error, boolean truncated) {}
