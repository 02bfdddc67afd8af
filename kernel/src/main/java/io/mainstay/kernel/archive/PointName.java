package io.mainstay.kernel.archive;

import org.jspecify.annotations.Nullable;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The key of an [ArchivePoint], from which a listing shows the restore window.
///
/// @param base the id of its base; [PointId#NONE] if it has none
/// @param bytes the size of the object
public record PointName(PointId id, long timeMs, PointId base, int bytes) {
    private static final Pattern FORMAT =
            Pattern.compile(
                    "([01]\\d{9}/\\d{7}/\\d{3})_(\\d{1,15})_(1?\\d{1,9})-(\\d{1,10})_(\\d{1,8})");

    String key() {
        return id.key() + "_" + timeMs + "_" + base + "_" + bytes;
    }

    /// Returns null if the key is not that of a point.
    static @Nullable PointName parse(String key) {
        Matcher fields = FORMAT.matcher(key);
        return fields.matches()
                ? new PointName(
                        PointId.ofKey(fields.group(1)),
                        Long.parseLong(fields.group(2)),
                        new PointId(
                                Integer.parseInt(fields.group(3)), Long.parseLong(fields.group(4))),
                        Integer.parseInt(fields.group(5)))
                : null;
    }
}
