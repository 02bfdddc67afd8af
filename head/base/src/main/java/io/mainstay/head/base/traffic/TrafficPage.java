package io.mainstay.head.base.traffic;

import java.util.List;

/// A part of one node's list.
///
/// @param next the cursor of the following page; 0 after the last one
/// @param hasOverflowed whether the node had no room for some items
public record TrafficPage<T>(List<T> items, long next, boolean hasOverflowed) {}
