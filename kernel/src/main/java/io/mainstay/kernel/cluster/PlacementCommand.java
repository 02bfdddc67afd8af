package io.mainstay.kernel.cluster;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.FormatLevel;

import java.nio.ByteBuffer;

/// What the log of `meta` says about placement. A kind keeps its number and bytes for ever.
public sealed interface PlacementCommand {

    /// The [FormatLevel] of all kinds.
    int LEVEL = 2;

    /// The first word: written by the node that founds the cluster, or that brings a directory of an earlier release into it.
    record Bootstrap(Placement placement) implements PlacementCommand {}

    int FOUND = 1;

    /// All members can read this level from now on, so everybody writes by it. Its form is known to releases that do not know the level: they can say what is
    /// needed.
    ///
    /// @param release the first one that knows the level, as users know it
    record Raise(int level, String release) implements PlacementCommand {}

    int RAISE = 2;

    /// The kind (one byte), then its fields.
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

    /// A failed check if the bytes are no command.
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
