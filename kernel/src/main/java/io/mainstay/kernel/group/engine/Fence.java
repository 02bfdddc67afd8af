package io.mainstay.kernel.group.engine;

/// The reason why a group is out of service.
///
/// @param failedOffset the offset of the entry that could not be applied, or -1
/// @param permanent whether only a restart of the node can help
public record Fence(String activity, Throwable cause, long failedOffset, boolean permanent) {}
