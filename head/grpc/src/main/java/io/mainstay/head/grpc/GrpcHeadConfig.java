package io.mainstay.head.grpc;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;

/// The configuration of the gRPC listener.
///
/// @param port 0 picks a free port
/// @param certificate PEM file with the certificate chain; enables TLS together with `key`. Set
///     both or neither
/// @param clientCa PEM file with the CAs of client certificates, or `null` to request none
/// @param clusterId the cluster that revisions refer to
/// @param nodeId for display
public record GrpcHeadConfig(
        String host,
        int port,
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable Path clientCa,
        String clusterId,
        String nodeId) {}
