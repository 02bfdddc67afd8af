package io.mainstay.topics.service;

import io.mainstay.common.Result;
import io.mainstay.common.Result.Rejected;
import io.mainstay.common.memory.HeapLimit;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.runtime.LeaderCalls;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.platform.Clock;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.Hold;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.rules.BatchRules;
import io.mainstay.topics.service.PartitionRpcs.AppendChunk;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Serves the requests of an [AppendForwarder] at the partition's leader. Thread-safe.
final class ForwardedAppendHandler {
    private static final long UPLOAD_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final long MAX_UPLOAD_BYTES =
            Math.max(BatchRules.MAX_BATCH_BYTES, HeapLimit.LARGE_BATCHES.value());

    private final Supplier<TopicsView> topics;
    private final PartitionGroupLookup partitions;
    private final PartitionAppender appender;
    private final FeatureGate features;
    private final Clock clock;

    /// The incomplete batches by upload number. Guarded by `this`.
    private final Map<Long, Upload> uploads = new HashMap<>();

    private static final class Upload {
        final List<byte[]> chunks = new ArrayList<>();
        int bytes;
        long usedAtNanos;
    }

    ForwardedAppendHandler(
            Supplier<TopicsView> topics,
            PartitionGroupLookup partitions,
            PartitionAppender appender,
            FeatureGate features,
            Clock clock) {
        this.features = features;
        this.topics = topics;
        this.partitions = partitions;
        this.appender = appender;
        this.clock = clock;
    }

    /// @param workers assemble large batches, which would stall a peer link
    void serve(ServiceRuntime runtime, Executor workers) {
        LeaderCalls calls = runtime.leaderCalls();
        calls.serve(
                PartitionRpcs.APPEND,
                (led, request, done) -> append(led, request.partition(), request.batches(), done));
        calls.serve(
                PartitionRpcs.APPEND_CHUNK,
                (led, chunk, done) -> workers.execute(() -> onChunk(led, chunk, done)));
        runtime.every(Duration.ofSeconds(1), this::expireUploads);
    }

    private void append(
            RaftGroup led,
            long partition,
            List<byte[]> batches,
            Consumer<Result<List<AppendReply>>> done) {
        if (topics.get().isDeleted(partition)) {
            AppendReply deleted =
                    AppendReply.of(
                            new Rejected<>(AppendError.NO_PARTITION, "The topic was deleted"));
            done.accept(new Result.Applied<>(Collections.nCopies(batches.size(), deleted)));
            return;
        }
        TopicView topic = topics.get().topicOf(partition);
        PartitionRaftGroup group = partitions.groups().get(led.id());
        if (topic == null
                || group == null
                || !group.isLeader()
                || group.machine().partition(partition) == null) {
            done.accept(LeaderCalls.notLeader(led.id()));
            return;
        }
        List<CompletableFuture<AppendReply>> outcomes = new ArrayList<>();
        for (byte[] batch : batches) {
            CompletableFuture<AppendReply> outcome = new CompletableFuture<>();
            outcomes.add(outcome);
            ByteBuffer bytes = ByteBuffer.wrap(batch);
            Hold hold = PartitionRpcs.takeHold(bytes);
            appender.appendThrough(
                    group,
                    topic,
                    TopicView.indexOf(partition),
                    bytes.slice(),
                    hold,
                    result -> outcome.complete(toReply(result)));
        }
        var _ =
                CompletableFuture.allOf(outcomes.toArray(CompletableFuture[]::new))
                        .thenApply(_ -> outcomes.stream().map(CompletableFuture::join).toList())
                        .thenAccept(all -> done.accept(new Result.Applied<>(all)));
    }

    private AppendReply toReply(Result<AppendedBatch> result) {
        // A node of 0.4.0 cannot decode that reason.
        return AppendReply.of(
                result instanceof Rejected<AppendedBatch> rejected
                                && rejected.reason() == AppendError.DISK_FULL
                                && !features.isEnabled(Feature.DISK_LIMITS)
                        ? new Rejected<>(AppendError.BUSY, rejected.message())
                        : result);
    }

    private void onChunk(
            RaftGroup led, AppendChunk chunk, Consumer<Result<List<AppendReply>>> done) {
        Upload upload;
        Rejected<AppendedBatch> rejected;
        synchronized (this) {
            upload = Objects.requireNonNullElseGet(uploads.remove(chunk.upload()), Upload::new);
            rejected = add(upload, chunk);
        }
        if (rejected != null) {
            done.accept(new Result.Applied<>(List.of(AppendReply.of(rejected))));
        } else if (chunk.last()) {
            ByteBuffer batch = ByteBuffer.allocate(upload.bytes);
            upload.chunks.forEach(batch::put);
            upload.chunks.clear();
            append(led, chunk.partition(), List.of(batch.array()), done);
        } else {
            done.accept(new Result.Applied<>(List.of()));
        }
    }

    private @Nullable Rejected<AppendedBatch> add(Upload upload, AppendChunk chunk) {
        if (upload.bytes != chunk.position()) {
            return new Rejected<>(
                    AppendError.NOT_LEADER,
                    "The partition's leader changed while the batch was sent");
        }
        upload.bytes += chunk.bytes().length;
        if (upload.bytes + uploads.values().stream().mapToLong(other -> other.bytes).sum()
                > MAX_UPLOAD_BYTES) {
            return new Rejected<>(
                    AppendError.BUSY,
                    "The partition's leader is receiving more than %d bytes of large batches"
                            .formatted(MAX_UPLOAD_BYTES));
        }
        upload.chunks.add(chunk.bytes());
        upload.usedAtNanos = clock.nanoTime();
        if (!chunk.last()) {
            uploads.put(chunk.upload(), upload);
        }
        return null;
    }

    private synchronized void expireUploads() {
        long now = clock.nanoTime();
        uploads.values().removeIf(upload -> now - upload.usedAtNanos > UPLOAD_TIMEOUT_NANOS);
    }
}
