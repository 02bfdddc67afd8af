package io.mainstay.head.grpc;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;

/// The configuration of the gRPC listener.
///
/// @param port 0 picks a free port
/// @param certificate PEM file with the certificate chain; enables TLS together with `key`. Set
///     both or neither
/// @param clusterId the cluster that revisions refer to
/// @param nodeId for display
public record GrpcHeadConfig(
        String host,
        int port,
        @Nullable Path certificate,
        @Nullable Path key,
        String clusterId,
        String nodeId) {}
