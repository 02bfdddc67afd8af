package io.mainstay.head.base.status;

/// A change of the cluster's format level.
///
/// @param sentence the change as a message
public record UpgradeJson(int from, int to, String sentence) {}
