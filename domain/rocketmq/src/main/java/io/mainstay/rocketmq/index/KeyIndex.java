package io.mainstay.rocketmq.index;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.namespace.TopicNamespaces;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Indexes this node's replicas in the background, and searches the index of any queue at its leader. Thread-safe.
public final class KeyIndex implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KeyIndex.class);

    /// Leaves the last disk space to messages.
    private static final long MIN_FREE_BYTES = 512 << 20;

    /// The spans that may have a key, newest first: single matches, and what is not indexed.
    ///
    /// @param searchedFrom the offsets before it need another search
    @Encoded
    public record Candidates(List<OffsetSpan> spans, long searchedFrom) {
        static Candidates all(OffsetSpan span) {
            return new Candidates(List.of(span), span.from());
        }
    }

    @Encoded
    record Search(long partition, String key, OffsetSpan within) {}

    static final RpcMethod<Search, Candidates> SEARCH =
            new RpcMethod<>(
                    RpcMethod.Numbers.ROCKETMQ_SEARCH_KEY,
                    5_000,
                    FieldCodec.of(Search.class),
                    FieldCodec.of(Candidates.class));

    private final Platform platform;
    private final PeerRpc rpc;
    private final TopicNamespaces namespaces;

    /// By partition id.
    private final Map<Long, QueueIndexer> queues = new ConcurrentHashMap<>();

    private volatile Threads.@Nullable Handle pass;
    private volatile boolean isIndexing;
    private volatile boolean isClosed;
    private volatile boolean isFailing;

    public KeyIndex(Platform platform, PeerRpc rpc, TopicNamespaces namespaces) {
        this.platform = platform;
        this.rpc = rpc;
        this.namespaces = namespaces;
        try {
            for (String name : platform.disk().list(KeyIndexFile.DIRECTORY)) {
                if (KeyIndexFile.parse(name) instanceof KeyIndexFile file) {
                    indexerOf(file.partition()).index.adopt(file);
                }
            }
        } catch (IOException e) {
            onFailure(e);
        }
        rpc.serve(
                SEARCH,
                (_, search, done) ->
                        platform.threads()
                                .startVirtual(
                                        "rocketmq-search", () -> done.accept(searchLocal(search))));
    }

    private QueueIndexer indexerOf(long partition) {
        return queues.computeIfAbsent(partition, _ -> new QueueIndexer(platform, partition));
    }

    /// Returns the whole span if the index is unavailable.
    public CompletableFuture<Candidates> search(
            TopicView topic, int queue, String key, OffsetSpan within) {
        TopicStore store = namespaces.in(topic.namespace()).store();
        TopicStore.Leadership leader = store.leadership(topic, queue);
        CompletableFuture<Candidates> found = new CompletableFuture<>();
        rpc.call(
                leader == null ? store.nodeId() : leader.node(),
                SEARCH,
                new Search(topic.partitionId(queue), key.split(" ", 2)[0], within),
                response -> found.complete(response.orElse(Candidates.all(within))));
        return found;
    }

    private Candidates searchLocal(Search search) {
        QueueIndexer indexer = indexerOf(search.partition);
        Candidates found = indexer.index.search(KeyIndexFile.hash(search.key), search.within);
        indexer.onLookup();
        return found;
    }

    /// Starts a pass over the replicas, unless one is running. Called by one thread.
    public void tick() {
        if (isIndexing || isClosed) {
            return;
        }
        for (TopicView topic : namespaces.allTopics()) {
            TopicStore store = namespaces.in(topic.namespace()).store();
            for (int queue = 0; queue < topic.partitions(); queue++) {
                if (store.localOffsets(topic, queue) instanceof PartitionOffsets range
                        && range.bytes() >= QueueIndexer.MIN_BYTES) {
                    indexerOf(topic.partitionId(queue));
                }
            }
        }
        if (!queues.isEmpty()) {
            isIndexing = true;
            pass = platform.threads().startVirtual("rocketmq-index", this::indexAll);
        }
    }

    private void indexAll() {
        try {
            boolean hasSpace = platform.disk().usableBytes() >= MIN_FREE_BYTES;
            long deadlineNanos = platform.clock().nanoTime() + TimeUnit.MINUTES.toNanos(1);
            Deque<Long> pending = new ArrayDeque<>(queues.keySet());
            while (!isClosed && pending.poll() instanceof Long partition) {
                if (step(partition, hasSpace) && platform.clock().nanoTime() - deadlineNanos < 0) {
                    pending.add(partition);
                }
            }
            isFailing = false;
        } catch (IOException | RuntimeException e) {
            onFailure(e);
        } finally {
            isIndexing = false;
        }
    }

    /// Returns whether the queue has more to index.
    private boolean step(long partition, boolean hasSpace) throws IOException {
        QueueIndexer indexer = indexerOf(partition);
        boolean isGone = namespaces.view().isDeleted(partition);
        if (namespaces.view().topicOf(partition) instanceof TopicView topic) {
            TopicStore store = namespaces.in(topic.namespace()).store();
            int queue = TopicView.indexOf(partition);
            if (store.localOffsets(topic, queue) instanceof PartitionOffsets range) {
                indexer.index.deleteBefore(range.start());
                return hasSpace && indexer.step(store, topic, range);
            }
            List<Integer> replicas = store.replication().replicas(topic, queue);
            isGone = !replicas.isEmpty() && !replicas.contains(store.nodeId());
        }
        if (isGone) {
            queues.remove(partition);
            indexer.index.deleteBefore(Long.MAX_VALUE);
        }
        return false;
    }

    private void onFailure(Exception cause) {
        if (!isFailing && !isClosed) {
            LOG.warn(
                    "Failed to update RocketMQ's key index; lookups scan the messages that it lacks",
                    cause);
        }
        isFailing = true;
    }

    @Override
    public void close() {
        isClosed = true;
        if (pass instanceof Threads.Handle running) {
            running.close();
        }
    }
}
