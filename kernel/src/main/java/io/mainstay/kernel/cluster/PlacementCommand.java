package io.mainstay.kernel.cluster;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.FormatLevel;

import java.nio.ByteBuffer;

/// A command that sets the initial [Placement] (the mapping from services and queues to raft
/// groups) or raises the cluster's format version. It is stored in the log of the metadata raft
/// group `meta`. The number and encoding of a command type never change.
public sealed interface PlacementCommand {

    /// The [FormatLevel] of all kinds.
    int LEVEL = 2;

    /// Sets the initial placement. Written by the node that bootstraps the cluster, or that
    /// upgrades a data directory of an earlier release.
    record Bootstrap(Placement placement) implements PlacementCommand {}

    int FOUND = 1;

    /// Raises the format level once all members can read it; all nodes then write at that level.
    /// Releases that do not support the level can still decode this command and report which
    /// release is needed.
    ///
    /// @param release the first user-visible version that supports the level
    record Raise(int level, String release) implements PlacementCommand {}

    int RAISE = 2;

    /// Encodes the kind (one byte), then the fields.
    static ByteBuffer encode(PlacementCommand command) {
        return switch (command) {
            case Bootstrap(Placement placement) -> {
                ByteBuffer out = ByteBuffer.allocate(1 + Placement.MAX_BYTES).put((byte) FOUND);
                placement.write(out);
                yield out.flip();
            }
            case Raise(int level, String release) -> {
                ByteBuffer out = ByteBuffer.allocate(1 + Placement.MAX_BYTES).put((byte) RAISE);
                Placement.writeRelease(release, out.putInt(level));
                yield out.flip();
            }
        };
    }

    /// Decodes a command. Fails a check if the bytes are not one.
    static PlacementCommand decode(int level, ByteBuffer in) {
        FormatLevel.requireSupported(level);
        int kind = in.get();
        return switch (kind) {
            case FOUND -> new Bootstrap(Placement.read(in));
            case RAISE -> new Raise(in.getInt(), Placement.readRelease(in));
            default -> throw new Check.InvariantViolation("unknown placement command " + kind);
        };
    }
}
