package io.mainstay.client;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;

/// TLS settings for the connection.
///
/// @param trusted a PEM file with the trusted CA certificates; `null` for the JVM's default trust
///     store
public record Tls(@Nullable Path trusted) {}
