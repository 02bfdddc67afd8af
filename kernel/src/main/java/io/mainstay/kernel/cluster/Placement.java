package io.mainstay.kernel.cluster;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupKind;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// What `meta` says about where things lie and how they are written. Immutable.
///
/// @param level the [FormatLevel] that all members can read: nobody writes above it
/// @param release the release that raised the level to that, as users know it; at most [#MAX_RELEASE_BYTES] of UTF-8
/// @param services which group holds a service of the registry
/// @param queues which group a new durable queue is put into; a queue that is there has its group recorded
public record Placement(int level, String release, SlotMap services, SlotMap queues) {

    static final int MAX_RELEASE_BYTES = 100;

    /// Of an encoded placement, at most.
    static final int MAX_BYTES = 2 * Integer.BYTES + MAX_RELEASE_BYTES + 2 * SlotMap.BYTES;

    /// What holds in a directory until `meta` says something else: as earlier releases computed it.
    ///
    /// @param queueGroups with which the directory was made
    public static Placement initial(int queueGroups, int serviceGroups) {
        return new Placement(
                FormatLevel.FIRST,
                "",
                SlotMap.evenOver(GroupKind.SERVICES, serviceGroups),
                SlotMap.evenOver(GroupKind.QUEUES, queueGroups));
    }

    /// The same at another format level.
    public Placement withLevel(int newLevel, String newRelease) {
        return new Placement(newLevel, newRelease, services, queues);
    }

    /// What to add to a sentence about a level that this program does not know: which release is needed, if the log says it.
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

    /// Its bytes, behind their number.
    static void writeRelease(String release, ByteBuffer out) {
        byte[] bytes = release.getBytes(StandardCharsets.UTF_8);
        Check.that(
                bytes.length <= MAX_RELEASE_BYTES,
                "release name is too long: %d bytes",
                bytes.length);
        out.putInt(bytes.length).put(bytes);
    }

    static String readRelease(ByteBuffer in) {
        byte[] bytes = new byte[in.getInt()];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
