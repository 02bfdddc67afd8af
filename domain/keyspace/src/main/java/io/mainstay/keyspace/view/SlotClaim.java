package io.mainstay.keyspace.view;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.keyspace.api.SlotSet;
import io.mainstay.keyspace.view.collection.KeyHasher;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/// A raft group's own record of its part of a namespace. Immutable.
///
/// @param lastImportEpoch that of the latest import, which may be in progress, finished or cancelled
public record SlotClaim(
        long epoch, SlotSet slots, long lastImportEpoch, @Nullable StagedImport staged) {
    public static final SlotClaim NOTHING = new SlotClaim(0, SlotSet.EMPTY, 0, null);

    /// The home group's claim to a namespace that has never moved.
    public static final SlotClaim EVERYTHING = new SlotClaim(0, SlotSet.ALL, 0, null);

    private static final FieldCodec<SlotSet> SLOTS = FieldCodec.of(SlotSet.class);

    /// @param partial the chunks of an incomplete record
    public record StagedImport(
            long attempt, int nextChunk, List<byte[]> partial, NamespaceData data) {}

    public SlotClaim withImport(long importEpoch, @Nullable StagedImport changed) {
        return new SlotClaim(epoch, slots, importEpoch, changed);
    }

    public void write(FieldWriter out, Consumer<FieldWriter> drain) {
        SLOTS.write(out.number(epoch), slots);
        out.number(lastImportEpoch).flag(staged != null);
        if (staged != null) {
            out.number(staged.attempt).number(staged.nextChunk).count(staged.partial.size());
            staged.partial.forEach(chunk -> drain.accept(out.bytes(chunk)));
            KeyspaceCodec.writeNamespace(staged.data, true, out, drain);
        }
    }

    public static SlotClaim read(FieldReader in, KeyHasher hasher) {
        return new SlotClaim(
                in.number(),
                SLOTS.read(in),
                in.number(),
                in.flag()
                        ? new StagedImport(
                                in.number(),
                                (int) in.number(),
                                in.list(in::bytes),
                                KeyspaceCodec.readNamespace(in, hasher, true))
                        : null);
    }
}
