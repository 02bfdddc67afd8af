package io.mainstay.server.archive;

import io.mainstay.kernel.archive.LogArchive;
import io.mainstay.kernel.archive.PointId;
import io.mainstay.platform.ObjectStore;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;

/// The two objects through which a standby takes over from the cluster that writes an archive. All
/// calls block.
///
/// ```
/// promotion/requested   standby id (8)                                                       the cluster stops its writes
/// promotion/done        standby id (8) | parts (4) | term (4) | number (8) | confirmed (1)   its nodes exit
/// ```
public record PromotionMarkers(LogArchive archive) {
    private static final int OUTCOME_BYTES = 2 * Long.BYTES + 2 * Integer.BYTES + 1;

    /// @param parts the number of nodes of which the standby consists
    /// @param point the restore point from which the new cluster continues
    /// @param isConfirmed whether the old cluster had stopped its writes for good at that point
    public record Outcome(long standby, int parts, PointId point, boolean isConfirmed) {}

    /// Returns the common prefix of their keys.
    public String prefix() {
        return archive.root() + "/promotion/";
    }

    /// Returns the id of the standby that has requested a promotion, or null.
    public @Nullable Long requester() throws IOException {
        return read("requested", Long.BYTES) instanceof ByteBuffer bytes ? bytes.getLong() : null;
    }

    public void request(long standby) throws IOException {
        write("requested", ByteBuffer.allocate(Long.BYTES).putLong(standby));
    }

    /// Returns null unless a standby has taken over.
    public @Nullable Outcome outcome() throws IOException {
        return read("done", OUTCOME_BYTES) instanceof ByteBuffer bytes
                ? new Outcome(
                        bytes.getLong(),
                        bytes.getInt(),
                        new PointId(bytes.getInt(), bytes.getLong()),
                        bytes.get() != 0)
                : null;
    }

    public void complete(Outcome outcome) throws IOException {
        write(
                "done",
                ByteBuffer.allocate(OUTCOME_BYTES)
                        .putLong(outcome.standby)
                        .putInt(outcome.parts)
                        .putInt(outcome.point.term())
                        .putLong(outcome.point.number())
                        .put((byte) (outcome.isConfirmed ? 1 : 0)));
    }

    private void write(String name, ByteBuffer content) throws IOException {
        archive.store().put(prefix() + name, content.array());
    }

    private @Nullable ByteBuffer read(String name, int bytes) throws IOException {
        try {
            return ByteBuffer.wrap(archive.store().get(prefix() + name, 0, bytes));
        } catch (ObjectStore.MissingObjectException e) {
            return null;
        }
    }
}
