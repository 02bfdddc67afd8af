package io.mainstay.head.base;

/// A [HeadPort] or [DerivedPort] with the number that the configuration gives it.
///
/// @param key the setting that changes the number
/// @param number 0 for any free port
public record ConfiguredPort(String id, String key, int number) {}
