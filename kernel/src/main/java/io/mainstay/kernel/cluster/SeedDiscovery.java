package io.mainstay.kernel.cluster;

import io.mainstay.kernel.peer.JoinClient;
import io.mainstay.platform.Secrets;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Finds the cluster for a node with an empty data directory and no join token, by polling all
/// other [SeedNodes].
///
/// | other seed nodes | this node |
/// |---|---|
/// | one is in a cluster | joins that cluster |
/// | all respond, and all are new | bootstraps the cluster if it is first in the list, else waits for the first |
/// | some are unreachable | waits, since they may have a cluster |
///
/// There are therefore never two clusters, even after the first node has lost its disk. A node that
/// has stored data on its own [checks][#requireNoOtherCluster] that it is the only such one.
final class SeedDiscovery {

    private static final Logger LOG = LoggerFactory.getLogger(SeedDiscovery.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long RETRY_BACKOFF_MS = 300;
    private static final long LOG_INTERVAL_MS = 10_000;

    private final SeedNodes nodes;
    private long waitedMs;

    SeedDiscovery(SeedNodes nodes) {
        this.nodes = nodes;
    }

    /// A seed node's address and status, with the token for joining through it.
    private record SeedResponse(String address, SeedStatus status, JoinToken token) {}

    /// Sends a join request.
    interface Joiner {
        /// @throws IOException with a user-facing message if the join failed
        void join(JoinTarget to) throws IOException;
    }

    /// Polls the seed nodes, without a timeout.
    ///
    /// @return true if this node joined a cluster through `joiner`; false if it must bootstrap one
    boolean discoverAndJoin(Joiner joiner) throws IOException {
        while (true) {
            List<String> waitReasons = new ArrayList<>();
            boolean allNew = true;
            for (String other : nodes.others()) {
                SeedResponse response = probe(other, waitReasons);
                allNew &= response != null && response.status.state() == SeedStatus.State.NEW;
                if (response != null && response.status.state() == SeedStatus.State.MEMBER) {
                    try {
                        joiner.join(new JoinTarget(other, response.token.encode()));
                        return true;
                    } catch (IOException rejected) {
                        waitReasons.add(String.valueOf(rejected.getMessage()));
                    }
                }
            }
            if (allNew && nodes.isBootstrapNode()) {
                LOG.info("Bootstrapping a new cluster with {}", String.join(", ", nodes.others()));
                return false;
            }
            if (allNew) {
                waitReasons.add(
                        nodes.addresses().getFirst() + " has not bootstrapped the cluster yet");
            }
            backOff(waitReasons);
        }
    }

    /// Checks that no other seed node has a different cluster than this node, which has data.
    ///
    /// @param awaitsAll whether to poll until each has responded. A recovered node cannot wait for the lost ones
    /// @throws IOException with a user-facing message
    void requireNoOtherCluster(String cluster, boolean awaitsAll) throws IOException {
        while (true) {
            List<String> waitReasons = new ArrayList<>();
            for (String other : nodes.others()) {
                SeedResponse response = probe(other, waitReasons);
                String found = response == null ? "" : response.status.cluster();
                if (!found.isEmpty() && !found.equals(cluster)) {
                    throw new IOException(
                            "This data directory holds its own cluster, and %s in cluster.nodes belongs to another one. Clusters cannot be merged: keep the data directory of one cluster, and start the other nodes with empty ones. To run this node alone, remove cluster.nodes"
                                    .formatted(other));
                }
            }
            if (!awaitsAll || waitReasons.isEmpty()) {
                return;
            }
            waitReasons.add("to run this node alone, remove cluster.nodes");
            backOff(waitReasons);
        }
    }

    private @Nullable SeedResponse probe(String other, List<String> waitReasons) {
        byte[] nonce = Secrets.bytes(SeedStatus.NONCE_BYTES);
        try {
            JoinClient.UnverifiedResponse reply =
                    JoinClient.callUnverified(
                            PeerAddressBook.parseAddress(other),
                            SeedStatus.encodeRequest(nonce),
                            TIMEOUT);
            SeedStatus status =
                    SeedStatus.decodeResponse(
                            reply.response(), nodes.secret(), nonce, reply.fingerprint());
            if (status.state() == SeedStatus.State.NEW
                    && !status.nodes().equals(nodes.addresses())) {
                waitReasons.add(
                        "%s has different cluster.nodes: %s"
                                .formatted(other, String.join(", ", status.nodes())));
                return null;
            }
            if (status.state() == SeedStatus.State.STARTING) {
                waitReasons.add(other + " is starting");
            }
            return new SeedResponse(
                    other, status, new JoinToken(reply.fingerprint(), nodes.secret().token()));
        } catch (IOException | RuntimeException e) {
            waitReasons.add("%s: %s".formatted(other, reason(e)));
            return null;
        }
    }

    private static String reason(Exception e) {
        return e instanceof java.net.UnknownHostException
                ? "unknown host"
                : String.valueOf(e.getMessage());
    }

    private void backOff(List<String> waitReasons) throws IOException {
        if (waitedMs % LOG_INTERVAL_MS < RETRY_BACKOFF_MS) {
            LOG.info("Waiting for the cluster: {}", String.join("; ", waitReasons));
        }
        waitedMs += RETRY_BACKOFF_MS;
        try {
            TimeUnit.MILLISECONDS.sleep(RETRY_BACKOFF_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Interrupted while waiting for the cluster");
        }
    }
}
