package io.mainstay.gateway.command;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.gateway.command.GatewayCommand.AuditInfo;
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

/// Encodes and decodes gateway commands: a kind, the audit info (author, description, digest), then
///
/// ```
/// 1 Replace  expected revision + 1, a Deflate-compressed plan
/// 2 Put      a route
/// 3 Remove   id
/// 4 Restore  revision
/// ```
/// The encoding of a kind never changes; a different encoding gets a new kind.
public final class GatewayCommandCodec {

    /// The log format level that supports all of these commands.
    public static final int LEVEL = 2;

    private static final int INITIAL_BUFFER_BYTES = 64 << 10;

    private GatewayCommandCodec() {}

    public static ByteBuffer encode(GatewayCommand command) {
        FieldWriter out = new FieldWriter(512);
        switch (command) {
            case Replace replace -> {
                writeAudit(out.number(1), replace.audit());
                out.number(replace.expectedRevision() + 1);
                FieldWriter plan = new FieldWriter(INITIAL_BUFFER_BYTES);
                PlanCodec.write(plan, replace.plan());
                out.bytes(compress(plan.finish()));
            }
            case Put put -> {
                writeAudit(out.number(2), put.audit());
                PlanCodec.write(out, put.route());
            }
            case Remove remove -> writeAudit(out.number(3), remove.audit()).text(remove.id());
            case Restore restore ->
                    writeAudit(out.number(4), restore.audit()).number(restore.revision());
        }
        return out.finish();
    }

    /// Returns the size of a plan before compression, which [#decode] limits.
    public static int planBytes(RoutePlan plan) {
        FieldWriter out = new FieldWriter(INITIAL_BUFFER_BYTES);
        PlanCodec.write(out, plan);
        return out.finish().remaining();
    }

    private static FieldWriter writeAudit(FieldWriter out, AuditInfo audit) {
        return out.text(audit.author()).text(audit.description()).text(audit.digest());
    }

    /// Decodes a command. Fails a check if the bytes are not a valid command.
    public static GatewayCommand decode(ByteBuffer bytes) {
        FieldReader in = new FieldReader(bytes);
        long kind = in.number();
        AuditInfo audit = new AuditInfo(in.text(), in.text(), in.text());
        if (kind == 1) {
            long expectedRevision = in.number() - 1;
            FieldReader plan = new FieldReader(ByteBuffer.wrap(decompress(in.bytes())));
            return new Replace(audit, expectedRevision, PlanCodec.readPlan(plan));
        } else if (kind == 2) {
            return new Put(audit, PlanCodec.readRoute(in));
        } else if (kind == 3) {
            return new Remove(audit, in.text());
        } else if (kind == 4) {
            return new Restore(audit, in.number());
        }
        throw new Check.InvariantViolation("Unknown gateway command kind " + kind);
    }

    private static byte[] compress(ByteBuffer plan) {
        try (Deflater deflater = new Deflater()) {
            deflater.setInput(plan);
            deflater.finish();
            byte[] compressed = new byte[INITIAL_BUFFER_BYTES];
            int length = 0;
            while (!deflater.finished()) {
                if (length == compressed.length) {
                    compressed = Arrays.copyOf(compressed, compressed.length * 2);
                }
                length += deflater.deflate(compressed, length, compressed.length - length);
            }
            return Arrays.copyOf(compressed, length);
        }
    }

    private static byte[] decompress(byte[] compressed) {
        try (Inflater inflater = new Inflater()) {
            inflater.setInput(compressed);
            byte[] plan = new byte[INITIAL_BUFFER_BYTES];
            int length = 0;
            while (!inflater.finished()) {
                if (length == plan.length) {
                    Check.that(
                            length < GatewayLimits.MAX_PLAN_BYTES,
                            "Decompressed route plan is larger than %d bytes",
                            length);
                    plan = Arrays.copyOf(plan, plan.length * 2);
                }
                int inflated = inflater.inflate(plan, length, plan.length - length);
                Check.that(
                        inflated > 0 || inflater.finished(), "Compressed route plan is truncated");
                length += inflated;
            }
            return Arrays.copyOf(plan, length);
        } catch (DataFormatException corrupt) {
            throw new Check.InvariantViolation("Compressed route plan is corrupt: " + corrupt);
        }
    }
}
