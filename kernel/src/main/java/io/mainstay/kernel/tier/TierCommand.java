package io.mainstay.kernel.tier;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.kernel.group.FormatLevel;

import java.util.List;

/// The commands of a [TierMachine].
@Encoded
@Since(TierCommand.LEVEL)
public sealed interface TierCommand {

    int LEVEL = FormatLevel.V0_3;

    FieldCodec<TierCommand> CODEC = FieldCodec.of(TierCommand.class);

    /// Announces the key of the next upload, or with an empty key that there is none. The previous reservation becomes garbage.
    @Tag(1)
    record Reserve(String key) implements TierCommand {}

    /// Adds a verified object under the reserved key: an owner's next segment, or a copy of one that it has.
    @Tag(2)
    record Add(OwnerId owner, RemoteSegment segment) implements TierCommand {}

    /// Lets the replicas drop their local payloads of the segments that end at or below `end`.
    @Tag(3)
    record Evict(OwnerId owner, long end) implements TierCommand {}

    /// Turns the segments that end at or below `end`, which have no live payload, into garbage.
    @Tag(4)
    record Retire(OwnerId owner, long end) implements TierCommand {}

    /// Records that these garbage objects are deleted.
    @Tag(5)
    record Forget(List<String> keys) implements TierCommand {}
}
