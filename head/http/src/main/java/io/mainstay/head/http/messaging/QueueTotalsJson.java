package io.mainstay.head.http.messaging;

/// The sums over all queues of a virtual host.
record QueueTotalsJson(
        long ready, long unacked, long consumers, double publishRate, double deliverRate) {}
