package io.mainstay.topics.command;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.topics.api.QuotaEntity;
import io.mainstay.topics.api.QuotaKind;
import io.mainstay.topics.api.QuotaStore.Change;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Changes client quotas. Encoded as the number of changes, then for each: user, client id, kind,
/// and the value as the bits of a `double` (0 removes the quota).
public record QuotaCommand(List<Change> changes) {

    /// The format level that introduced this command.
    public static final int LEVEL = FormatLevel.CLUSTERS;

    private static final int FIELDS = 4;

    public ByteBuffer encode() {
        FieldWriter out = new FieldWriter(128);
        write(changes, out);
        return out.finish();
    }

    public static QuotaCommand decode(int version, ByteBuffer bytes) {
        FormatLevel.requireSupported(version);
        return new QuotaCommand(read(new FieldReader(bytes)));
    }

    /// Also used for snapshots.
    public static void write(List<Change> changes, FieldWriter out) {
        out.number(changes.size());
        for (Change change : changes) {
            out.bytesOrNull(bytes(change.entity().user()));
            out.bytesOrNull(bytes(change.entity().client()));
            Double value = change.value();
            out.number(change.kind().number())
                    .number(value == null ? 0 : Double.doubleToLongBits(value));
        }
    }

    private static byte @Nullable [] bytes(@Nullable String name) {
        return name == null ? null : name.getBytes(StandardCharsets.UTF_8);
    }

    private static @Nullable String text(byte @Nullable [] name) {
        return name == null ? null : new String(name, StandardCharsets.UTF_8);
    }

    public static List<Change> read(FieldReader in) {
        List<Change> changes = new ArrayList<>();
        for (int left = in.count(FIELDS); left > 0; left--) {
            QuotaEntity entity = new QuotaEntity(text(in.bytesOrNull()), text(in.bytesOrNull()));
            QuotaKind kind = kind((int) in.number());
            long bits = in.number();
            changes.add(new Change(entity, kind, bits == 0 ? null : Double.longBitsToDouble(bits)));
        }
        return changes;
    }

    private static QuotaKind kind(int number) {
        for (QuotaKind kind : QuotaKind.values()) {
            if (kind.number() == number) {
                return kind;
            }
        }
        throw new Check.InvariantViolation("Unknown quota kind " + number);
    }
}
