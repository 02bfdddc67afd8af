package io.mainstay.gateway.command;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.gateway.plan.GatewayLimits;
import io.mainstay.gateway.plan.RoutePlan;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/// Encodes a plan as a byte array that is compressed with Deflate.
final class CompressedPlanCodec {

    private static final int INITIAL_BUFFER_BYTES = 64 << 10;

    private CompressedPlanCodec() {}

    static void write(FieldWriter out, RoutePlan plan) {
        out.bytes(compress(RoutePlan.CODEC.encode(plan)));
    }

    static RoutePlan read(FieldReader in) {
        return RoutePlan.CODEC.decode(ByteBuffer.wrap(decompress(in.bytes())));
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
