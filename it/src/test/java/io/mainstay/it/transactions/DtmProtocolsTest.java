package io.mainstay.it.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/// Tests workflows, and dtm's JSON-RPC and gRPC protocols, with the requests that dtm's Go client
/// sends.
@Timeout(900)
class DtmProtocolsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String NAME_AND_DATA = "{\"name\":\"order\",\"data\":\"%s\"}";

    @TempDir static Path directory;

    private static TestNode node;
    private static FakeBranchService shop;
    private static FakeGrpcBranchService stock;
    private static ManagedChannel dtm;

    @BeforeAll
    static void start() throws Exception {
        shop = new FakeBranchService();
        stock = new FakeGrpcBranchService();
        node = EmbeddedNode.start(directory.resolve("node"), "transactions.retry-ms=300");
        dtm =
                NettyChannelBuilder.forAddress("127.0.0.1", node.dtmGrpcPort())
                        .usePlaintext()
                        .build();
    }

    @AfterAll
    static void end() {
        if (node != null) {
            dtm.shutdownNow();
            node.close();
        }
        stock.close();
        shop.close();
    }

    private static String post(String call, String json) throws Exception {
        return TestHttp.call(
                        "POST", "http://127.0.0.1:%d/api/%s".formatted(node.dtmPort(), call), json)
                .body();
    }

    private static String get(String call) throws Exception {
        return TestHttp.call(
                        "GET",
                        "http://127.0.0.1:%d/api/dtmsvr/%s".formatted(node.dtmPort(), call),
                        "")
                .body();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void workflowResumesWhereItStopped() throws Exception {
        String begin =
                """
                {"gid":"flow","trans_type":"workflow","protocol":"http","query_prepared":"%s","custom_data":"%s"}"""
                        .formatted(
                                shop.url("/resume"),
                                NAME_AND_DATA.formatted(base64("7 apples")).replace("\"", "\\\""));
        assertThat(post("dtmsvr/prepareWorkflow", begin))
                .contains("\"status\":\"prepared\"", "\"progresses\":[]");
        assertThat(
                        post(
                                "dtmsvr/registerBranch",
                                """
                                {"gid":"flow","trans_type":"workflow","branch_id":"01","op":"action","status":"succeed","data":"taken"}"""))
                .contains("SUCCESS");

        Conditions.await(
                "the program to be called", TIMEOUT, () -> !shop.callsOf("flow").isEmpty());
        assertThat(shop.callsOf("flow").getFirst())
                .isEqualTo(
                        new FakeBranchService.Call(
                                "POST",
                                "/resume",
                                "gid=flow&trans_type=workflow&branch_id=00&op=order",
                                "null",
                                "7 apples"));
        assertThat(post("dtmsvr/prepareWorkflow", begin))
                .contains(
                        "\"bin_data\":\"%s\"".formatted(base64("taken")),
                        "\"branch_id\":\"01\",\"op\":\"action\",\"status\":\"succeed\"");

        String end =
                """
                {"gid":"flow","trans_type":"workflow","req_extra":{"status":"%s","result":"%s","rollback_reason":""}}""";
        assertThat(post("dtmsvr/submit", end.formatted("", "")))
                .contains("allowed: succeed, failed");
        assertThat(post("dtmsvr/submit", end.formatted("succeed", base64("paid"))))
                .contains("SUCCESS");
        assertThat(post("dtmsvr/prepareWorkflow", begin))
                .contains("\"status\":\"succeed\"", "\"result\":\"%s\"".formatted(base64("paid")));
        assertThat(post("dtmsvr/submit", end.formatted("failed", ""))).contains("FAILURE");
        assertThat(post("dtmsvr/abort", "{\"gid\":\"flow\"}")).contains("cannot be aborted");
    }

    private static String abort(String gid) throws Exception {
        String asked =
                "{\"gid\":\"%s\",\"trans_type\":\"tcc\",\"wait_result\":true}".formatted(gid);
        assertThat(post("dtmsvr/prepare", asked)).contains("SUCCESS");
        String branch =
                """
                {"gid":"%s","trans_type":"tcc","branch_id":"01","data":"{}","confirm":"%s","cancel":"%s"}"""
                        .formatted(gid, shop.url("/confirm"), shop.url("/cancel"));
        assertThat(post("dtmsvr/registerBranch", branch)).contains("SUCCESS");
        return post("dtmsvr/abort", asked);
    }

    @Test
    void abortCanWaitForTheRollback() throws Exception {
        shop.respond("/cancel", 425);
        assertThat(abort("undone-1")).contains("ONGOING", "still in progress");
        shop.respond("/cancel", 200);
        assertThat(abort("undone-2")).contains("SUCCESS");
        assertThat(get("query?gid=undone-2")).contains("\"status\":\"failed\"");
    }

    @Test
    void clientsAndBranchesSpeakJsonRpc() throws Exception {
        shop.respond("/take", "{\"jsonrpc\":\"2.0\",\"id\":\"1\",\"result\":{}}");
        shop.respond(
                "/pay",
                "{\"jsonrpc\":\"2.0\",\"id\":\"1\",\"error\":{\"code\":-32901,\"message\":\"no money\"}}");
        String saga =
                """
                {"jsonrpc":"2.0","id":"no-use","method":"submit","params":{"gid":"rpc","trans_type":"saga","protocol":"json-rpc","wait_result":true,
                "steps":[{"action":"%s","compensate":"%s"},{"action":"%s","compensate":""}],"payloads":["{\\"item\\":7}","{}"]}}"""
                        .formatted(
                                shop.url("/take?method=take"),
                                shop.url("/take?method=putBack"),
                                shop.url("/pay?method=pay"));
        assertThat(post("json-rpc", saga))
                .contains("\"id\":\"no-use\"", "\"code\":-32901", "no money");
        assertThat(shop.calls("/take"))
                .extracting(FakeBranchService.Call::body)
                .satisfiesExactly(
                        first ->
                                assertThat(first)
                                        .contains(
                                                "\"method\":\"take\"",
                                                "\"item\":7",
                                                "\"gid\":\"rpc\"",
                                                "\"branch_id\":\"01\"",
                                                "\"op\":\"action\""),
                        second ->
                                assertThat(second)
                                        .contains(
                                                "\"method\":\"putBack\"", "\"op\":\"compensate\""));

        assertThat(post("json-rpc", "{")).contains("-32700");
        assertThat(post("json-rpc", "{\"id\":1}")).contains("-32600", "\"id\":1");
        assertThat(post("json-rpc", "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"fly\"}"))
                .contains("-32601", "Unknown method 'fly'");
        assertThat(post("json-rpc", "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"newGid\"}"))
                .contains("\"result\":{", "\"gid\":\"");
    }

    @Test
    void clientsAndBranchesSpeakGrpc() throws Exception {
        stock.respond("shop.Stock/Pay", Status.ABORTED.withDescription("kein Geld für Äpfel"));
        String steps =
                """
                [{"action":"%s","compensate":"%s"},{"action":"%s","compensate":""}]"""
                        .formatted(
                                stock.address("shop.Stock/Take"),
                                stock.address("shop.Stock/PutBack"),
                                stock.address("shop.Stock/Pay"));
        byte[] waits = {1 << 3, 1};
        byte[] saga =
                FakeGrpcBranchService.message(
                        Map.of(
                                1, List.of(bytes("grpc")),
                                2, List.of(bytes("saga")),
                                3, List.of(waits),
                                5, List.of(bytes("7 apples"), new byte[0]),
                                7, List.of(bytes(steps))));
        assertThatThrownBy(() -> FakeGrpcBranchService.call(dtm, "Submit", saga))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        refused -> {
                            assertThat(refused.getStatus().getCode())
                                    .isEqualTo(Status.Code.ABORTED);
                            assertThat(refused.getStatus().getDescription())
                                    .contains("branch 02 failed", "kein Geld für Äpfel");
                        });
        assertThat(stock.callsOf("grpc"))
                .containsExactly(
                        new FakeGrpcBranchService.Call(
                                "grpc", "01", "shop.Stock/Take", "action", "7 apples"),
                        new FakeGrpcBranchService.Call(
                                "grpc", "02", "shop.Stock/Pay", "action", ""),
                        new FakeGrpcBranchService.Call(
                                "grpc", "01", "shop.Stock/PutBack", "compensate", "7 apples"));
        assertThatThrownBy(() -> FakeGrpcBranchService.call(dtm, "Fly", new byte[0]))
                .hasMessageContaining("UNIMPLEMENTED");
        assertThatThrownBy(() -> FakeGrpcBranchService.call(dtm, "Submit", new byte[] {10, 5, 'x'}))
                .hasMessageContaining("protobuf message is malformed");
    }

    private static byte[] topic(String name, String address) {
        return FakeGrpcBranchService.message(
                Map.of(1, List.of(bytes(name)), 2, List.of(bytes(address))));
    }

    private static byte[] paid(String gid, byte[] payload) {
        return FakeGrpcBranchService.message(
                Map.of(
                        1, List.of(bytes(gid)),
                        2, List.of(bytes("msg")),
                        5, List.of(payload),
                        7, List.of(bytes("[{\"action\":\"topic://paid\"}]"))));
    }

    @Test
    void grpcCallsAndErrorsAreCounted() throws Exception {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", node.dtmGrpcPort())
                        .usePlaintext()
                        .userAgent("counted")
                        .build();
        try {
            FakeGrpcBranchService.call(channel, "NewGid", new byte[0]);
            assertThatThrownBy(() -> FakeGrpcBranchService.call(channel, "Submit", new byte[0]))
                    .hasMessageContaining("INVALID_ARGUMENT");
            String url = node.httpUrl() + "/api/v1/traffic/connections?name=counted";
            Conditions.await(
                    "the counts",
                    TIMEOUT,
                    () -> TestHttp.get(url).body().contains("\"requests\":2,\"errors\":1"));
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void topicsSpeakGrpc() throws Exception {
        String address = stock.address("shop.Stock/Paid");
        FakeGrpcBranchService.call(dtm, "Subscribe", topic("paid", address));
        byte[] binary = {8, (byte) 0xc8, 1};
        FakeGrpcBranchService.call(dtm, "Submit", paid("paid-1", binary));
        Conditions.await("the subscriber", TIMEOUT, () -> !stock.callsOf("paid-1").isEmpty());
        assertThat(stock.callsOf("paid-1"))
                .containsExactly(
                        new FakeGrpcBranchService.Call(
                                "paid-1",
                                "01",
                                "shop.Stock/Paid",
                                "action",
                                ByteString.copyFrom(binary).toStringUtf8()));
        assertThat(get("queryKV?key=paid")).contains(address).doesNotContain("grpc://");

        assertThat(get("subscribe?topic=paid&url=" + shop.url("/paid"))).contains("SUCCESS");
        FakeGrpcBranchService.call(dtm, "Submit", paid("paid-2", bytes("7 apples")));
        Conditions.await(
                "both subscribers",
                TIMEOUT,
                () -> !stock.callsOf("paid-2").isEmpty() && !shop.callsOf("paid-2").isEmpty());
        assertThat(stock.callsOf("paid-2").getFirst().message()).isEqualTo("7 apples");
        assertThat(shop.callsOf("paid-2").getFirst().body()).isEqualTo("7 apples");
        assertThatThrownBy(() -> FakeGrpcBranchService.call(dtm, "Submit", paid("paid-3", binary)))
                .hasMessageContaining("does not accept binary payloads");

        assertThat(get("unsubscribe?topic=paid&url=" + address)).contains("SUCCESS");
        assertThatThrownBy(
                        () ->
                                FakeGrpcBranchService.call(
                                        dtm, "Unsubscribe", topic("paid", address)))
                .hasMessageContaining("ABORTED");
        FakeGrpcBranchService.call(dtm, "DeleteTopic", topic("paid", ""));
        assertThatThrownBy(() -> FakeGrpcBranchService.call(dtm, "Submit", paid("paid-4", binary)))
                .hasMessageContaining("has no subscribers");
    }

    /// dtm's Go client checks only the body, and decides by the fields that it can parse.
    @Test
    void rejectionIsNotMistakenForAStartedWorkflow() throws Exception {
        assertThat(
                        post(
                                "dtmsvr/prepareWorkflow",
                                "{\"gid\":\"flow-3\",\"trans_type\":\"workflow\"}"))
                .contains("\"transaction\":\"query_prepared is missing");
    }

    @Test
    void workflowsSpeakGrpc() throws Exception {
        byte[] begin =
                FakeGrpcBranchService.message(
                        Map.of(
                                1, List.of(bytes("flow-2")),
                                2, List.of(bytes("workflow")),
                                4, List.of(bytes(NAME_AND_DATA.formatted(base64("7 apples")))),
                                6, List.of(bytes(stock.address("workflow.Workflow/Execute")))));
        FakeGrpcBranchService.call(dtm, "PrepareWorkflow", begin);
        byte[] result = {0, (byte) 0xff};
        FakeGrpcBranchService.call(
                dtm,
                "RegisterBranch",
                FakeGrpcBranchService.message(
                        Map.of(
                                1, List.of(bytes("flow-2")),
                                2, List.of(bytes("workflow")),
                                3, List.of(bytes("01")),
                                5, List.of(pair("status", "succeed"), pair("op", "action")),
                                6, List.of(result))));
        Conditions.await(
                "the program to be called", TIMEOUT, () -> !stock.callsOf("flow-2").isEmpty());
        FakeGrpcBranchService.Call call = stock.callsOf("flow-2").getFirst();
        assertThat(call.method() + " " + call.op()).isEqualTo("workflow.Workflow/Execute order");
        assertThat(call.message()).isEqualTo("\n\b7 apples");

        UnknownFieldSet progress = FakeGrpcBranchService.call(dtm, "PrepareWorkflow", begin);
        UnknownFieldSet step =
                UnknownFieldSet.parseFrom(progress.getField(2).getLengthDelimitedList().getFirst());
        assertThat(text(step, 1) + " " + text(step, 3) + " " + text(step, 4))
                .isEqualTo("succeed 01 action");
        assertThat(step.getField(2).getLengthDelimitedList())
                .containsExactly(ByteString.copyFrom(result));

        FakeGrpcBranchService.call(
                dtm,
                "Submit",
                FakeGrpcBranchService.message(
                        Map.of(
                                1, List.of(bytes("flow-2")),
                                2, List.of(bytes("workflow")),
                                8,
                                        List.of(
                                                pair("status", "failed"),
                                                pair("rollback_reason", "sold out")))));
        UnknownFieldSet transaction =
                UnknownFieldSet.parseFrom(
                        FakeGrpcBranchService.call(dtm, "PrepareWorkflow", begin)
                                .getField(1)
                                .getLengthDelimitedList()
                                .getFirst());
        assertThat(text(transaction, 2) + " " + text(transaction, 3)).isEqualTo("failed sold out");
    }

    private static byte[] pair(String name, String value) {
        return FakeGrpcBranchService.message(
                Map.of(1, List.of(bytes(name)), 2, List.of(bytes(value))));
    }

    private static String text(UnknownFieldSet of, int field) {
        return of.getField(field).getLengthDelimitedList().getFirst().toStringUtf8();
    }
}
