package io.mainstay.common.setting;

/// A conflict between setting values that are individually valid.
///
/// @param key the key to change; the origin of its value is reported with the message
/// @param message names the key and the value, and says what is allowed
public record SettingViolation(String key, String message) {}
