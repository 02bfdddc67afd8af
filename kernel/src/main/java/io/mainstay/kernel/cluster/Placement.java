package io.mainstay.kernel.cluster;

import io.mainstay.common.Check;
import io.mainstay.common.StoredLength;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupKind;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// The mapping from service and queue names to raft groups, and the cluster's format level (the
/// version of the formats that nodes write), as stored in the metadata raft group `meta`.
/// Immutable.
///
/// @param level the [FormatLevel] that all members can read; no node writes a higher one
/// @param release the user-visible version that raised the level; at most [#MAX_RELEASE_BYTES] of
///     UTF-8
/// @param services maps a registry service to its raft group
/// @param queues maps a new durable queue to its raft group; an existing queue has its group
///     recorded
public record Placement(int level, String release, SlotMap services, SlotMap queues) {

    static final int MAX_RELEASE_BYTES = 100;

    /// The max size of an encoded placement.
    static final int MAX_BYTES = 2 * Integer.BYTES + MAX_RELEASE_BYTES + 2 * SlotMap.BYTES;

    /// Returns the placement that applies until `meta` records one. It matches what earlier
    /// releases computed.
    ///
    /// @param queueGroups the number of data groups that the data directory was created with
    public static Placement initial(int queueGroups, int serviceGroups) {
        return new Placement(
                FormatLevel.FIRST,
                "",
                SlotMap.evenOver(GroupKind.SERVICES, serviceGroups),
                SlotMap.evenOver(GroupKind.DATA, queueGroups));
    }

    /// Returns a copy with another format level.
    public Placement withLevel(int newLevel, String newRelease) {
        return new Placement(newLevel, newRelease, services, queues);
    }

    /// Returns the required release, if the log names it, as a suffix for a message about an
    /// unsupported format level.
    public String requiredReleaseSuffix() {
        return level > FormatLevel.NEWEST ? ", " + release : "";
    }

    void write(ByteBuffer out) {
        out.putInt(level);
        writeRelease(release, out);
        services.write(out);
        queues.write(out);
    }

    static Placement read(ByteBuffer in) {
        return new Placement(in.getInt(), readRelease(in), SlotMap.read(in), SlotMap.read(in));
    }

    /// Writes the length, then the UTF-8 bytes.
    static void writeRelease(String release, ByteBuffer out) {
        byte[] bytes = release.getBytes(StandardCharsets.UTF_8);
        Check.that(
                bytes.length <= MAX_RELEASE_BYTES,
                "release name is too long: %d bytes",
                bytes.length);
        out.putInt(bytes.length).put(bytes);
    }

    static String readRelease(ByteBuffer in) {
        byte[] bytes = new byte[StoredLength.check(in.getInt(), 1, in.remaining())];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
