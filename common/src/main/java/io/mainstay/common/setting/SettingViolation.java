package io.mainstay.common.setting;

/// Why values cannot be used together, each of which is allowed for itself.
///
/// @param key the one to change; the origin of its value is told with the sentence
/// @param message names key and value and says what is allowed
public record SettingViolation(String key, String message) {}
