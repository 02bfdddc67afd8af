package io.mainstay.topics.service;

import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.ReadOutcome;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicStore.ReadRequest;
import io.mainstay.topics.api.TopicStore.TimedOffset;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.search.RecordSearcher;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Lets a [RecordSearcher] read a partition, whichever node leads it.
record PartitionSearchSource(TopicStore store, TopicView topic, int partition)
        implements RecordSearcher.Source {

    @Override
    public void read(long offset, int maxBytes, Consumer<ReadOutcome> done) {
        store.readOrForward(new ReadRequest(topic, partition, offset, maxBytes, false), 0, done);
    }

    @Override
    public CompletableFuture<Long> offsetSince(long timeMs) {
        long id = topic.partitionId(partition);
        return store.currentOffsets(List.of(id))
                .thenCompose(
                        all ->
                                all.get(id) instanceof PartitionOffsets range
                                        ? offsetOrEnd(timeMs, range.end())
                                        : CompletableFuture.failedFuture(
                                                new IOException(
                                                        "The partition has no reachable leader")));
    }

    private CompletableFuture<Long> offsetOrEnd(long timeMs, long end) {
        return store.offsetForTime(topic, partition, timeMs)
                .thenApply(found -> found.map(TimedOffset::offset).orElse(end));
    }
}
