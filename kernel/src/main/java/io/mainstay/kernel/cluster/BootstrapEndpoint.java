package io.mainstay.kernel.cluster;

import io.mainstay.common.FieldReader;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/// Serves requests from nodes that have no cluster certificate: seed discovery (which cluster is
/// this node in?), removal probes (was the sender removed from it?) and joins. Thread-safe.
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

    /// @param seeds the configured seed nodes; if null, discovery requests are rejected
    void setSeedNodes(@Nullable SeedNodes seeds) {
        seedNodes = seeds;
    }

    /// @param caFingerprint identifies the CA that issued the certificate which this node presents
    ///     from now on
    void setCaFingerprint(byte[] caFingerprint) {
        fingerprint = caFingerprint;
    }

    void setState(SeedStatus.State newState, String clusterId) {
        cluster = clusterId;
        state = newState;
    }

    /// Accepts join requests from now on.
    void enableJoins(JoinHandler handler) {
        joinHandler = handler;
    }

    CompletionStage<ByteBuffer> onRequest(ByteBuffer request) {
        try {
            FieldReader in = new FieldReader(request.duplicate());
            if (in.bytes().length == 0) {
                long type = in.number();
                if (type == PartJoinRequest.REQUEST_TYPE) {
                    PartJoinRequest join = PartJoinRequest.CODEC.read(in);
                    return withJoinHandler(handler -> handler.onPartJoinRequest(join));
                }
                return type == MembershipCheck.REQUEST_TYPE
                        ? CompletableFuture.completedFuture(
                                MembershipCheck.encodeResponse(in, machine.members()))
                        : onDiscoveryRequest(in.bytes());
            }
        } catch (RuntimeException e) {
            return reject("The request is malformed.");
        }
        return withJoinHandler(handler -> handler.onJoinRequest(request));
    }

    private CompletionStage<ByteBuffer> withJoinHandler(
            Function<JoinHandler, CompletionStage<ByteBuffer>> call) {
        JoinHandler handler = joinHandler;
        return handler == null
                ? reject("The node is starting: " + ClusterJoiner.RETRY_HINT)
                : call.apply(handler);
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
