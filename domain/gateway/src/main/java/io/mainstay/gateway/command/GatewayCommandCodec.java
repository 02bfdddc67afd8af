package io.mainstay.gateway.command;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.gateway.command.GatewayCommand.Note;
import io.mainstay.gateway.command.GatewayCommand.Put;
import io.mainstay.gateway.command.GatewayCommand.Remove;
import io.mainstay.gateway.command.GatewayCommand.Replace;
import io.mainstay.gateway.command.GatewayCommand.Restore;
import io.mainstay.gateway.plan.GatewayLimits;
import io.mainstay.gateway.plan.RoutePlan;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/// The bytes of commands: a kind, the note (who, what, digest), then
///
/// ```
/// 1 Replace  expected revision + 1, a plan packed by Deflate
/// 2 Put      a route
/// 3 Remove   id
/// 4 Restore  revision
/// ```
/// A kind keeps its bytes for ever; what needs other bytes gets a new kind.
public final class GatewayCommandCodec {

    /// Level of the log's format that has all of them.
    public static final int LEVEL = 2;

    private static final int STEP_BYTES = 64 << 10;

    private GatewayCommandCodec() {}

    public static ByteBuffer encode(GatewayCommand command) {
        FieldWriter out = new FieldWriter(512);
        switch (command) {
            case Replace replace -> {
                note(out.number(1), replace.note());
                out.number(replace.expected() + 1);
                FieldWriter plan = new FieldWriter(STEP_BYTES);
                PlanCodec.write(plan, replace.plan());
                out.bytes(packed(plan.finish()));
            }
            case Put put -> {
                note(out.number(2), put.note());
                PlanCodec.write(out, put.route());
            }
            case Remove remove -> note(out.number(3), remove.note()).text(remove.id());
            case Restore restore -> note(out.number(4), restore.note()).number(restore.revision());
        }
        return out.finish();
    }

    /// Returns the size of a plan before compression, which [#decode] limits.
    public static int planBytes(RoutePlan plan) {
        FieldWriter out = new FieldWriter(STEP_BYTES);
        PlanCodec.write(out, plan);
        return out.finish().remaining();
    }

    private static FieldWriter note(FieldWriter out, Note note) {
        return out.text(note.by()).text(note.what()).text(note.digest());
    }

    /// A failed check if the bytes are no command.
    public static GatewayCommand decode(ByteBuffer bytes) {
        FieldReader in = new FieldReader(bytes);
        long kind = in.number();
        Note note = new Note(in.text(), in.text(), in.text());
        if (kind == 1) {
            long expected = in.number() - 1;
            FieldReader plan = new FieldReader(ByteBuffer.wrap(unpacked(in.bytes())));
            return new Replace(note, expected, PlanCodec.plan(plan));
        } else if (kind == 2) {
            return new Put(note, PlanCodec.route(in));
        } else if (kind == 3) {
            return new Remove(note, in.text());
        } else if (kind == 4) {
            return new Restore(note, in.number());
        }
        throw new Check.InvariantViolation("gateway command of kind " + kind);
    }

    private static byte[] packed(ByteBuffer plan) {
        try (Deflater deflater = new Deflater()) {
            deflater.setInput(plan);
            deflater.finish();
            byte[] packed = new byte[STEP_BYTES];
            int length = 0;
            while (!deflater.finished()) {
                if (length == packed.length) {
                    packed = Arrays.copyOf(packed, packed.length * 2);
                }
                length += deflater.deflate(packed, length, packed.length - length);
            }
            return Arrays.copyOf(packed, length);
        }
    }

    private static byte[] unpacked(byte[] packed) {
        try (Inflater inflater = new Inflater()) {
            inflater.setInput(packed);
            byte[] plan = new byte[STEP_BYTES];
            int length = 0;
            while (!inflater.finished()) {
                if (length == plan.length) {
                    Check.that(
                            length < GatewayLimits.MAX_PLAN_BYTES,
                            "a plan of more than %d bytes",
                            length);
                    plan = Arrays.copyOf(plan, plan.length * 2);
                }
                int more = inflater.inflate(plan, length, plan.length - length);
                Check.that(more > 0 || inflater.finished(), "a packed plan ends early");
                length += more;
            }
            return Arrays.copyOf(plan, length);
        } catch (DataFormatException damaged) {
            throw new Check.InvariantViolation("a packed plan cannot be read: " + damaged);
        }
    }
}
