package io.mainstay.head.seata;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.sim.Fuzzer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

class SeataParsersFuzzTest {

    private static final String XID = "10.0.0.1:8091:7";
    private static final String ROWS = "stock:1,2;sold:3_a";

    private static final byte[] BRANCH =
            new SeataFields.Writer(SeataMessageType.BRANCH_REGISTER)
                    .string(XID)
                    .number(0, 1)
                    .string("jdbc:x")
                    .longString(ROWS)
                    .longString("{}")
                    .toByteArray();

    @Test
    void frames() throws Exception {
        ByteBuf frame = Unpooled.buffer();
        new SeataFrame(SeataFrame.REQUEST, SeataFrame.SEATA, (byte) 0, 1, BRANCH).write(frame);

        Fuzzer.of(ByteBufUtil.getBytes(frame))
                .rejectingWith(IllegalArgumentException.class)
                .run(
                        3_000,
                        input -> {
                            ByteBuf in = Unpooled.wrappedBuffer(input);
                            if (!SeataFrame.isTooShort(in) && !SeataFrame.isTorn(in)) {
                                SeataFrame.read(in);
                            }
                        });
    }

    @Test
    void requests() throws Exception {
        byte[] register =
                new SeataFields.Writer(SeataMessageType.REGISTER_RM)
                        .string("2.6.0")
                        .string("shop")
                        .string("orders")
                        .string("ak=token")
                        .longString("jdbc:x,jdbc:y")
                        .toByteArray();
        byte[] commit =
                new SeataFields.Writer(SeataMessageType.COMMIT)
                        .string(XID)
                        .string("")
                        .toByteArray();
        byte[] merged =
                new SeataFields.Writer(SeataMessageType.MERGED)
                        .number(0, 4)
                        .number(2, 2)
                        .bytes(BRANCH)
                        .bytes(commit)
                        .toByteArray();

        Fuzzer.of(register, BRANCH, commit, merged)
                .rejectingWith(IllegalArgumentException.class)
                .run(5_000, input -> SeataRequest.read(ByteBuffer.wrap(input)));
    }

    @Test
    void branchResponses() throws Exception {
        byte[] failure =
                new SeataFields.Writer(SeataMessageType.BRANCH_COMMIT + 1)
                        .number(0, 1)
                        .string("failed")
                        .number(0, 1)
                        .string(XID)
                        .number(8, 8)
                        .number(SeataBranchResponse.COMMIT_FAILED, 1)
                        .toByteArray();

        Fuzzer.of(failure).run(2_000, input -> SeataBranchResponse.read(ByteBuffer.wrap(input)));
    }

    /// Each row repeats its table name, up to the parser's limit for all of them.
    @Test
    void lockKeys() throws Exception {
        Fuzzer.ofText(ROWS)
                .rejectingWith(IllegalArgumentException.class)
                .allocating(32 << 20)
                .run(
                        2_000,
                        input -> LockKeyParser.parse(new String(input, StandardCharsets.UTF_8)));
    }

    @Test
    void addresses() throws Exception {
        Fuzzer.ofText("10.0.0.1:8091", "[fd00::1]:8091")
                .run(1_000, input -> SeataAddress.parse(new String(input, UTF_8)));
    }
}
