package io.mainstay.head.base.status;

/// Whether a node can be stopped now without an outage.
///
/// @param sentence the result as a message, with the reason
public record MayStopJson(boolean mayStop, String sentence) {}
