package io.mainstay.kernel.cluster;

import io.mainstay.common.FieldReader;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Answers those who have no certificate of the cluster: how far this node is, to who shares its secret, and whether they are let in. Any thread.
final class BootstrapEndpoint {

    private final MembersMachine machine;
    private volatile @Nullable SeedNodes seedNodes;
    private volatile byte[] fingerprint = new byte[0];
    private volatile SeedStatus.State state = SeedStatus.State.NEW;
    private volatile String cluster = "";
    private volatile @Nullable JoinHandler joinHandler;

    BootstrapEndpoint(MembersMachine machine) {
        this.machine = machine;
    }

    /// @param seeds with whom this node is to be in one cluster; null: it answers nobody who asks
    ///     for that
    void setSeedNodes(@Nullable SeedNodes seeds) {
        seedNodes = seeds;
    }

    /// @param caFingerprint's fingerprint, by which this side of a connection is certified from
    ///     here on
    void setCaFingerprint(byte[] caFingerprint) {
        fingerprint = caFingerprint;
    }

    void setState(SeedStatus.State newState, String clusterId) {
        cluster = clusterId;
        state = newState;
    }

    /// Somebody can be let in from here on.
    void enableJoins(JoinHandler handler) {
        joinHandler = handler;
    }

    CompletionStage<ByteBuffer> onRequest(ByteBuffer request) {
        try {
            FieldReader in = new FieldReader(request.duplicate());
            if (in.bytes().length == 0) {
                return in.number() == MembershipCheck.REQUEST_TYPE
                        ? CompletableFuture.completedFuture(MembershipCheck.encodeResponse(in, machine.members()))
                        : onDiscoveryRequest(in.bytes());
            }
        } catch (RuntimeException e) {
            return reject("The request is malformed.");
        }
        JoinHandler handler = joinHandler;
        return handler == null ? reject("The node is starting: try again.") : handler.onJoinRequest(request);
    }

    private CompletionStage<ByteBuffer> onDiscoveryRequest(byte[] nonce) {
        SeedNodes seeds = seedNodes;
        return seeds == null
                ? reject("The node has no cluster.secret configured.")
                : CompletableFuture.completedFuture(
                        new SeedStatus(state, cluster, seeds.addresses())
                                .encodeResponse(seeds.secret(), nonce, fingerprint));
    }

    private static CompletionStage<ByteBuffer> reject(String reason) {
        return CompletableFuture.failedFuture(new IOException(reason));
    }
}
