package io.mainstay.head.seata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.transactions.api.BranchOperation;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Kind;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Tests the wire format of messages, with the field order of Seata's client.
class SeataMessagesTest {

    private static SeataRequest read(byte[] body) {
        return SeataRequest.read(ByteBuffer.wrap(body));
    }

    private static SeataFields.Writer branch(int kind) {
        return new SeataFields.Writer(kind)
                .string("n:1:7")
                .number(0, 1)
                .string("jdbc:x")
                .longString("stock:1,2;sold:3")
                .longString("{}");
    }

    @Test
    void aFrameIsReadAsItWasWritten() {
        ByteBuf bytes = Unpooled.buffer();
        new SeataFrame(SeataFrame.REQUEST, SeataFrame.SEATA, (byte) 0, 42, new byte[] {7, 8})
                .write(bytes);
        assertThat(bytes.readableBytes()).isEqualTo(18);
        SeataFrame read = SeataFrame.read(bytes);
        assertThat(read.id()).isEqualTo(42);
        assertThat(read.body()).containsExactly(7, 8);
    }

    @Test
    void version2HasTheSameLayoutAndVersion0IsRejected() {
        ByteBuf bytes = Unpooled.buffer();
        new SeataFrame(SeataFrame.REQUEST, SeataFrame.SEATA, (byte) 0, 42, new byte[] {7, 8})
                .write(bytes);
        assertThat(SeataFrame.read(bytes.copy().setByte(2, 2)).body()).containsExactly(7, 8);
        assertThatThrownBy(() -> SeataFrame.read(bytes.setByte(2, 0)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /// Seata's client sends only this part of a response if it fails while encoding it.
    @Test
    void tornResponseIsSkipped() {
        ByteBuf bytes = Unpooled.buffer();
        new SeataFrame(SeataFrame.RESPONSE, SeataFrame.SEATA, (byte) 0, 7, new byte[0])
                .write(bytes);
        bytes.setInt(3, 5_000_000);
        assertThat(SeataFrame.isTooShort(bytes)).isTrue();
        new SeataFrame(SeataFrame.REQUEST, SeataFrame.SEATA, (byte) 0, 42, new byte[] {7, 8})
                .write(bytes);
        assertThat(SeataFrame.isTooShort(bytes)).isFalse();
        assertThat(SeataFrame.isTorn(bytes)).isTrue();
        assertThat(SeataFrame.skipTorn(bytes)).isEqualTo(7);
        assertThat(SeataFrame.isTorn(bytes)).isFalse();
        assertThat(SeataFrame.read(bytes).id()).isEqualTo(42);
    }

    private static byte[] rolledBack(int status) {
        return new SeataFields.Writer(SeataMessageType.BRANCH_ROLLBACK + 1)
                .number(1, 1)
                .number(0, 1)
                .string("n:1:7")
                .number(8, Long.BYTES)
                .number(status, 1)
                .toByteArray();
    }

    @Test
    void anUnknownXaBranchIsRetriedWithoutBackoff() {
        assertThat(result(12, BranchOperation.ROLLBACK).kind()).isEqualTo(Kind.ONGOING);
    }

    private static CallResult result(int status, BranchOperation op) {
        return SeataBranchResponse.read(ByteBuffer.wrap(rolledBack(status)))
                .result(SeataBranchType.XA, op);
    }

    @Test
    void rolledBackStatusDoesNotCompleteACommit() {
        assertThat(result(8, BranchOperation.COMMIT).kind()).isEqualTo(Kind.UNKNOWN);
    }

    @Test
    void eachClientVersionGetsAFailFastCodeThatItKnows() {
        assertThat(List.of("", "1.4.2", "1.5.0", "1.8.0.2", "2.0.0-SNAPSHOT", "2.5.0"))
                .map(SeataClient::failFastCode)
                .containsExactly(2, 2, 19, 19, 20, 20);
    }

    @Test
    void undoLogsOfOpenTransactionsAreKept() {
        assertThat(UndoLogCleaner.days(7, 0)).isEqualTo(7);
        assertThat(UndoLogCleaner.days(7, 30 * 86_400_000L)).isEqualTo(32);
    }

    @Test
    void rowNamesAreBoundedAfterExpansion() {
        assertThat(LockKeyParser.parse("t:" + "1,".repeat(250_000))).hasSize(250_000);
        assertThatThrownBy(() -> LockKeyParser.parse("t:" + "1,".repeat(250_001)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> LockKeyParser.parse("t".repeat(30_000) + ":" + "1,".repeat(1_000)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void advertisedAddressesAreParsed() {
        assertThat(SeataAddress.parse("tc.shop")).isEqualTo(new SeataAddress("tc.shop", 0));
        assertThat(SeataAddress.parse("[::1]:8091")).hasToString("::1:8091");
        assertThat(List.of("", "a/b", "a:0", "a:65536", "::1"))
                .allMatch(text -> SeataAddress.parse(text) == null);
    }

    @Test
    void lateResponseCompletesTheNextAttempt() {
        PendingBranchRequest question = new PendingBranchRequest("n:1:7 8 ROLLBACK");
        List<SeataBranchResponse> told = new ArrayList<>();
        question.awaitResponse(1, told::add);
        assertThat(question.onTimeout(1)).isTrue();
        question.onResponse(rolledBack(8));
        assertThat(told).extracting(SeataBranchResponse::status).containsExactly(0);
        question.awaitResponse(2, told::add);
        assertThat(told.getLast().status()).isEqualTo(SeataBranchResponse.ROLLED_BACK);
        assertThat(question.isComplete()).isTrue();
    }

    @Test
    void requestsAreDecoded() {
        assertThat(
                        read(
                                new SeataFields.Writer(SeataMessageType.BEGIN)
                                        .number(60_000, 4)
                                        .string("order")
                                        .toByteArray()))
                .isEqualTo(new SeataRequest.Begin(60_000, "order"));
        assertThat(
                        read(
                                new SeataFields.Writer(SeataMessageType.COMMIT)
                                        .string("n:1:7")
                                        .string("")
                                        .toByteArray()))
                .isEqualTo(new SeataRequest.Commit("n:1:7"));
        assertThat(read(branch(SeataMessageType.BRANCH_REGISTER).toByteArray()))
                .isEqualTo(
                        new SeataRequest.BranchRegister(
                                "n:1:7", SeataBranchType.AT, "jdbc:x", "stock:1,2;sold:3", "{}"));
        assertThat(LockKeyParser.parse("stock:1,2;sold:3"))
                .containsExactly("stock:1", "stock:2", "sold:3");
    }

    @Test
    void mergedRequestsKeepTheirOrder() {
        byte[] status =
                new SeataFields.Writer(SeataMessageType.STATUS)
                        .string("n:1:7")
                        .string("")
                        .toByteArray();
        byte[] merged =
                new SeataFields.Writer(SeataMessageType.MERGED)
                        .number(2 + 2 * status.length, 4)
                        .number(2, 2)
                        .bytes(branch(SeataMessageType.LOCK_QUERY).toByteArray())
                        .bytes(status)
                        .toByteArray();
        assertThat(read(merged))
                .isEqualTo(
                        new SeataRequest.Merged(
                                List.of(
                                        new SeataRequest.LockQuery(
                                                "n:1:7", "jdbc:x", "stock:1,2;sold:3"),
                                        new SeataRequest.Status("n:1:7"))));
    }

    @Test
    void malformedRequestsAreRejected() {
        assertThatThrownBy(() -> read(new SeataFields.Writer(99).toByteArray()))
                .hasMessageContaining("unknown request type 99");
        assertThatThrownBy(
                        () ->
                                read(
                                        new SeataFields.Writer(SeataMessageType.COMMIT)
                                                .number(500, 2)
                                                .toByteArray()))
                .hasMessageContaining("string length 500 exceeds the 0 remaining bytes");
        assertThatThrownBy(
                        () ->
                                read(
                                        new SeataFields.Writer(SeataMessageType.BEGIN)
                                                .number(1, 1)
                                                .toByteArray()))
                .hasMessageContaining("is truncated");
        byte[] twice =
                new SeataFields.Writer(SeataMessageType.MERGED)
                        .number(0, 4)
                        .number(1, 2)
                        .number(SeataMessageType.MERGED, 2)
                        .toByteArray();
        assertThatThrownBy(() -> read(twice))
                .hasMessageContaining("contains another merged message");
    }

    @Test
    void targetEncodesAnyResourceName() {
        SeataBranchTarget target =
                new SeataBranchTarget(SeataBranchType.AT, "", "jdbc:mariadb://h:1/a b?x=ä/ü");
        assertThat(SeataBranchTarget.of(target.toString()).resource()).isEqualTo(target.resource());
        SeataBranchTarget withClient =
                new SeataBranchTarget(SeataBranchType.XA, "shop", "jdbc:x?client=y", "::1:4000");
        assertThat(SeataBranchTarget.of(withClient.toString())).isEqualTo(withClient);
    }
}
