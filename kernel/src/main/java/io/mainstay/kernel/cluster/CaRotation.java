package io.mainstay.kernel.cluster;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.peer.PeerCalls;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// Rotates the cluster CA while the nodes stay connected. Each step is recorded in the metadata
/// raft group `meta`, so running the rotation again resumes an interrupted one.
///
/// ```
/// old CA issues, new CA is also trusted    until every node trusts the new CA
/// new CA issues, old CA is also trusted    until every node has a certificate from the new CA
/// new CA issues                            the old CA's key is now useless
/// ```
final class CaRotation {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration RPC_TIMEOUT = Duration.ofSeconds(2);
    private static final long POLL_INTERVAL_MS = 200;

    private final RaftGroups groups;
    private final MembersMachine machine;
    private final MemberCommandSubmitter commands;
    private final PeerCalls calls;
    private final Supplier<Instant> now;

    CaRotation(
            RaftGroups groups,
            MembersMachine machine,
            MemberCommandSubmitter commands,
            PeerCalls calls,
            Supplier<Instant> now) {
        this.groups = groups;
        this.machine = machine;
        this.commands = commands;
        this.calls = calls;
        this.now = now;
    }

    /// Registers the handler that reports this node's trusted CAs to other nodes.
    static void serve(PeerCalls calls, NodeKeyManager keys) {
        calls.serve(
                CallKind.AUTHORITIES,
                (node, request) ->
                        CompletableFuture.completedFuture(encodeTrusted(keys.trustedCas())));
    }

    /// Encodes the response to [CallKind#AUTHORITIES], whose request is empty.
    static ByteBuffer encodeTrusted(List<String> trusted) {
        FieldWriter out = new FieldWriter(200).number(trusted.size());
        trusted.forEach(out::text);
        return out.finish();
    }

    static List<String> decodeTrusted(ByteBuffer response) {
        FieldReader in = new FieldReader(response);
        List<String> all = new ArrayList<>();
        for (int remaining = in.count(1); remaining > 0; remaining--) {
            all.add(in.text());
        }
        return all;
    }

    /// Runs the rotation and blocks until it is complete.
    ///
    /// @throws IOException with a user-facing message if a node is unreachable or did not complete
    ///     a step
    void run() throws IOException, InterruptedException {
        try {
            ClusterMembers members = machine.members();
            byte[] current = members.authority();
            if (current == null) {
                throw new IOException(
                        "The cluster has no CA yet: it is created with the first invitation.");
            }
            awaitAllNodes(
                    response -> true, "does not respond: start it, or remove it from the cluster");
            byte[] other = members.otherAuthority();
            byte[] next = other == null || isNewer(current, other) ? null : other;
            if (other == null) {
                next = ClusterCa.create(groups.clusterId(), now.get()).encode();
                submit(current, next);
            }
            if (next != null) {
                String name = fingerprintOf(next);
                awaitAllNodes(response -> response.contains(name), "does not trust the new CA yet");
                submit(next, current);
            }
            byte[] issuing = next == null ? current : next;
            String name = fingerprintOf(issuing);
            awaitAllNodes(
                    response -> response.getFirst().equals(name),
                    "has no certificate from the new CA yet");
            submit(issuing, null);
        } catch (GeneralSecurityException e) {
            throw new IOException("Cannot create a CA: " + e.getMessage(), e);
        }
    }

    private static boolean isNewer(byte[] one, byte[] other) throws GeneralSecurityException {
        return ClusterCa.decode(one)
                .certificate()
                .getNotBefore()
                .after(ClusterCa.decode(other).certificate().getNotBefore());
    }

    private static String fingerprintOf(byte[] ca) throws GeneralSecurityException {
        return ClusterCa.fingerprintHex(ClusterCa.decode(ca).certificate());
    }

    private void submit(byte[] issuing, byte @Nullable [] other)
            throws IOException, InterruptedException {
        try {
            MemberOutcome outcome =
                    commands.submit(new MemberCommand.RotateCa(issuing, other))
                            .get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            if (outcome instanceof MemberOutcome.Rejected(String reason)) {
                throw new IOException(reason);
            }
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("The cluster did not commit the CA change: " + e, e);
        }
    }

    private interface Condition {
        /// @param trusted a node's [NodeKeyManager#trustedCas]
        boolean test(List<String> trusted);
    }

    private void awaitAllNodes(Condition condition, String failureReason)
            throws IOException, InterruptedException {
        Set<Integer> remaining = new HashSet<>(machine.members().byNode().keySet());
        for (long waited = 0; waited < TIMEOUT.toMillis(); waited += POLL_INTERVAL_MS) {
            for (int node : List.copyOf(remaining)) {
                List<String> trusted = fetchTrustedCas(node);
                if (!trusted.isEmpty() && condition.test(trusted)) {
                    remaining.remove(node);
                }
            }
            if (remaining.isEmpty()) {
                return;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
        }
        throw new IOException(
                "Node %s %s. Then retry: the rotation resumes where it stopped."
                        .formatted(remaining.iterator().next(), failureReason));
    }

    private List<String> fetchTrustedCas(int node) throws InterruptedException {
        CompletionStage<ByteBuffer> response =
                calls.call(node, CallKind.AUTHORITIES, ByteBuffer.allocate(0), RPC_TIMEOUT);
        try {
            return decodeTrusted(
                    response.toCompletableFuture()
                            .get(2 * RPC_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException unreachable) {
            return List.of();
        }
    }

    /// Runs the rotation on `executor`.
    CompletableFuture<Void> runOn(Executor executor) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        run();
                    } catch (IOException e) {
                        throw new CompletionException(e);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                        throw new CompletionException(e);
                    }
                },
                executor);
    }
}
