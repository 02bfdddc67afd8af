package io.mainstay.head.http.messaging;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/// A queue, with its stats.
///
/// @param placement present only in a cluster
/// @param endOffset streams only: the offset of the next message
record QueueJson(
        String vhost,
        String name,
        String type,
        boolean durable,
        boolean autoDelete,
        boolean exclusive,
        String state,
        @JsonUnwrapped @Nullable QueuePlacementJson placement,
        long ready,
        long unacked,
        long bytes,
        int consumers,
        @Nullable Long endOffset,
        long published,
        long delivered,
        long acked,
        long redelivered,
        long duplicates,
        double publishRate,
        double deliverRate,
        double ackRate,
        String policy,
        String operatorPolicy,
        Map<String, @Nullable Object> arguments,
        @Nullable QueueSettingsJson settings,
        @Nullable DeadLetterProblem deadLetterProblem) {}
