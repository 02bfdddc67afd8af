package io.mainstay.head.dtm;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.platform.sim.Fuzzer;
import io.mainstay.transactions.api.TransactionPolicy;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;

class DtmParsersFuzzTest {

    private static final String STEPS =
            "[{\"action\":\"http://shop/a\",\"compensate\":\"http://shop/b\"}]";

    private static void readTransaction(byte[] json) throws InvalidDtmRequestException {
        DtmTransactionRequest.read(
                DtmJsonObject.parse("body", json),
                TransactionPolicy.DEFAULT,
                "",
                BranchProtocol.HTTP);
    }

    @Test
    void jsonTransactions() throws Exception {
        Fuzzer.ofText(
                        """
                        {"gid":"g","trans_type":"saga","protocol":"http","steps":%s,"payloads":["{}"],
                         "custom_data":"{\\"concurrent\\":true,\\"orders\\":{\\"0\\":[]}}",
                         "timeout_to_fail":30,"retry_limit":3,"branch_headers":{"a":"b"}}"""
                                .formatted(STEPS))
                .rejectingWith(InvalidDtmRequestException.class)
                .run(800, DtmParsersFuzzTest::readTransaction);
    }

    @Test
    void protobufTransactions() throws Exception {
        byte[] header =
                ProtobufMessage.Writer.message().string(1, "a").string(2, "b").buffer().getBytes();
        byte[] options = ProtobufMessage.Writer.message().bytes(5, header).buffer().getBytes();
        byte[] request =
                ProtobufMessage.Writer.message()
                        .string(1, "g")
                        .string(2, "saga")
                        .bytes(3, options)
                        .string(5, "payload")
                        .string(7, STEPS)
                        .bytes(8, header)
                        .buffer()
                        .getBytes();

        Fuzzer.of(request)
                .rejectingWith(InvalidDtmRequestException.class)
                .run(
                        800,
                        input ->
                                readTransaction(
                                        DtmGrpcConverter.transaction(
                                                ProtobufMessage.read(ByteBuffer.wrap(input)))));
    }

    /// gRPC's steps are JSON inside protobuf, which is parsed and written again.
    @Test
    void deeplyNestedStepsAreRejected() {
        for (int depth : List.of(498, 499, 500, 100_000)) {
            byte[] request =
                    ProtobufMessage.Writer.message()
                            .string(2, "saga")
                            .string(7, "[".repeat(depth) + "]".repeat(depth))
                            .buffer()
                            .getBytes();

            assertThatThrownBy(
                            () ->
                                    readTransaction(
                                            DtmGrpcConverter.transaction(
                                                    ProtobufMessage.read(
                                                            ByteBuffer.wrap(request)))))
                    .isInstanceOf(InvalidDtmRequestException.class);
        }
    }
}
