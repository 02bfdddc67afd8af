package io.mainstay.head.http.registry;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.head.http.router.Page;

/// The subscribers with the longest lag, and the totals.
record SubscribersJson(long subscriptions, long behind, @JsonUnwrapped Page<SubscriberJson> list) {}
