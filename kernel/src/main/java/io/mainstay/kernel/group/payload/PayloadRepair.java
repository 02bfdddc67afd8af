package io.mainstay.kernel.group.payload;

import io.mainstay.kernel.group.transport.BulkLink;
import io.mainstay.kernel.group.transport.PeerLink;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// Fetches payloads that are corrupt on the local disk from other replicas. The local data is
/// repaired when their journal record is sealed, or their segment is rewritten.
public final class PayloadRepair {

    private static final Logger LOG = LoggerFactory.getLogger(PayloadRepair.class);

    /// Max bytes of a response, unless a single payload is larger.
    private static final int BLOCK_BYTES = 256 << 10;

    private static final long TIMEOUT_SECONDS = 10;

    /// Requests are retried because a replica rejects them until its applied entries are synced.
    private static final int MAX_ATTEMPTS = 20;

    private static final long RETRY_MS = 50;

    private final int group;
    private final PeerLink peers;
    private final BulkLink link;
    private final RequestEncoder requests;
    private final Supplier<List<Integer>> otherVoters;

    /// Encodes the request for the live payloads in an address range.
    public interface RequestEncoder {
        ByteBuffer encode(int group, long from, long to, int maxBytes);
    }

    /// @param otherVoters the group's voters except this node
    public PayloadRepair(
            int group,
            PeerLink peers,
            RequestEncoder requests,
            Supplier<List<Integer>> otherVoters) {
        this.group = group;
        this.peers = peers;
        this.link = peers.bulk();
        this.requests = requests;
        this.otherVoters = otherVoters;
    }

    /// Fetches a payload, and those that follow it closely, from the first replica that has it. Never
    /// blocks.
    ///
    /// @param cause the local read failure, which is the result if no replica has the payload
    CompletableFuture<PayloadRecord.Content> fetch(long address, int bytes, IOException cause) {
        CompletableFuture<PayloadRecord.Content> result = CompletableFuture.failedFuture(cause);
        // A replica fails the whole request if another payload in its range is corrupt there.
        for (int span : List.of(BLOCK_BYTES, 1)) {
            for (int node : otherVoters.get()) {
                result =
                        result.exceptionallyCompose(
                                _ ->
                                        link.request(
                                                        node,
                                                        requests.encode(
                                                                group,
                                                                address,
                                                                address + span,
                                                                BLOCK_BYTES))
                                                .thenCompose(
                                                        response ->
                                                                contentWith(
                                                                        response, address, bytes)));
            }
        }
        return result.exceptionallyCompose(_ -> CompletableFuture.failedFuture(cause));
    }

    private static CompletableFuture<PayloadRecord.Content> contentWith(
            ByteBuffer response, long address, int bytes) {
        ByteBuffer block = response.position(response.position() + Long.BYTES).slice();
        try {
            if (!block.hasRemaining()) {
                throw new PayloadReleasedException("no payload at address " + address);
            }
            PayloadBlock.slice(block, address, bytes);
            return CompletableFuture.completedFuture(
                    (at, length) -> PayloadBlock.slice(block, at, length));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /// Returns a record's content, backed by other replicas. Reading it blocks.
    ///
    /// @param to the end of the record's address range
    /// @param cause the local read failure; rethrown if no replica has the payload
    PayloadRecord.Content remoteContent(long to, IOException cause) {
        return new RemoteContent(to, cause);
    }

    /// Fetches one block at a time, on demand. Not thread-safe.
    private final class RemoteContent implements PayloadRecord.Content {
        private final long to;
        private final IOException cause;
        private long from;
        private long reached;
        private ByteBuffer block = ByteBuffer.allocate(0);

        RemoteContent(long to, IOException cause) {
            this.to = to;
            this.cause = cause;
        }

        @Override
        public ByteBuffer slice(long address, int bytes) throws IOException {
            if (address < from || address >= reached) {
                fetch(address);
            }
            return PayloadBlock.slice(block, address, bytes);
        }

        private void fetch(long address) throws IOException {
            for (int node : otherVoters.get()) {
                try {
                    ByteBuffer response = request(node, address);
                    long end = response.getLong();
                    if (end > address && response.hasRemaining()) {
                        LOG.warn(
                                "Raft group {}: payloads starting at address {} are corrupt on this node and were fetched from {}: {}",
                                group,
                                address,
                                peers.displayName(node),
                                cause.getMessage());
                        from = address;
                        reached = end;
                        block = response.slice();
                        return;
                    }
                } catch (ExecutionException | TimeoutException failure) {
                    LOG.debug(
                            "Request to {} for payloads of raft group {} failed",
                            peers.displayName(node),
                            group,
                            failure);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw cause;
                }
            }
            throw cause;
        }

        private ByteBuffer request(int node, long address)
                throws ExecutionException, TimeoutException, InterruptedException {
            for (int attempt = 1; ; attempt++) {
                try {
                    return link.request(node, requests.encode(group, address, to, BLOCK_BYTES))
                            .toCompletableFuture()
                            .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                } catch (ExecutionException e) {
                    if (attempt == MAX_ATTEMPTS || peers.versionsOf(node) == null) {
                        throw e;
                    }
                    TimeUnit.MILLISECONDS.sleep(RETRY_MS);
                }
            }
        }
    }
}
