package io.mainstay.head.http.messaging;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.head.http.router.Page;

/// The queues of a virtual host.
record QueueListJson(QueueTotalsJson totals, @JsonUnwrapped Page<QueueJson> list) {}
