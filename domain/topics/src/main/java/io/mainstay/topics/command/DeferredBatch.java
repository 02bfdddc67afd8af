package io.mainstay.topics.command;

import io.mainstay.topics.api.Hold;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;

/// A producer's batch, divided into the records to append now and those to hold. Each part is a
/// batch of its own.
public record DeferredBatch(@Nullable ByteBuffer immediate, List<Part> parts) {
    public record Part(Hold hold, ByteBuffer batch) {}

    public static DeferredBatch whole(Hold hold, ByteBuffer batch) {
        return new DeferredBatch(null, List.of(new Part(hold, batch)));
    }
}
