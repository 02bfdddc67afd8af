package io.mainstay.server.config;

/// One configuration error: its origin, and a message that names the key, the value and what is
/// allowed.
///
/// @param key the key as the user wrote it
public record ConfigProblem(String key, ConfigOrigin origin, String message) {}
