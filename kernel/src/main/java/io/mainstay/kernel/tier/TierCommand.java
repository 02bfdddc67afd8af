package io.mainstay.kernel.tier;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.FormatLevel;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/// The commands of a [TierMachine].
public sealed interface TierCommand {

    int LEVEL = FormatLevel.V0_3;

    /// Announces the key of the next upload, or with an empty key that there is none. The previous reservation becomes garbage.
    record Reserve(String key) implements TierCommand {}

    /// Adds a verified object under the reserved key: an owner's next segment, or a copy of one that it has.
    record Add(OwnerId owner, RemoteSegment segment) implements TierCommand {}

    /// Lets the replicas drop their local payloads of the segments that end at or below `end`.
    record Evict(OwnerId owner, long end) implements TierCommand {}

    /// Turns the segments that end at or below `end`, which have no live payload, into garbage.
    record Retire(OwnerId owner, long end) implements TierCommand {}

    /// Records that these garbage objects are deleted.
    record Forget(List<String> keys) implements TierCommand {}

    static ByteBuffer encode(TierCommand command) {
        FieldWriter out = new FieldWriter(128);
        switch (command) {
            case Reserve(String key) -> out.number(1).text(key);
            case Add(OwnerId owner, RemoteSegment segment) ->
                    segment.write(owner.write(out.number(2)));
            case Evict(OwnerId owner, long end) -> owner.write(out.number(3)).number(end);
            case Retire(OwnerId owner, long end) -> owner.write(out.number(4)).number(end);
            case Forget(List<String> keys) -> {
                out.number(5).number(keys.size());
                keys.forEach(out::text);
            }
        }
        return out.finish();
    }

    static TierCommand decode(ByteBuffer bytes) {
        FieldReader in = new FieldReader(bytes);
        int kind = (int) in.number();
        return switch (kind) {
            case 1 -> new Reserve(in.text());
            case 2 -> new Add(OwnerId.read(in), RemoteSegment.read(in));
            case 3 -> new Evict(OwnerId.read(in), in.number());
            case 4 -> new Retire(OwnerId.read(in), in.number());
            case 5 -> new Forget(Stream.generate(in::text).limit(in.count(1)).toList());
            default -> throw new Check.InvariantViolation("unknown tier command " + kind);
        };
    }
}
