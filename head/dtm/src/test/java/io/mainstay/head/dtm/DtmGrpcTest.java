package io.mainstay.head.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.ServerServiceDefinition;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.traffic.ProtocolTraffic;
import io.mainstay.head.rpc.GrpcServer;
import io.mainstay.head.rpc.UnaryCall;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.BranchOperation;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Kind;
import io.mainstay.transactions.api.TransactionMode;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;

import org.junit.jupiter.api.Test;

import java.net.URI;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Tests both ends of gRPC over HTTP/2: calling a branch, and responding to a client.
class DtmGrpcTest {

    private static final BranchCall CALL =
            new BranchCall(
                    "default",
                    "g",
                    1,
                    TransactionMode.SAGA,
                    "01",
                    BranchOperation.ACTION,
                    "grpc://127.0.0.1/shop.Stock/Take",
                    DtmJsonObject.base64("7 apples"),
                    new TreeMap<>(),
                    1,
                    1,
                    1_000,
                    null);

    private static CallResult callBranch(Vertx vertx, int port) throws Exception {
        GrpcBranchCodec speech = new GrpcBranchCodec();
        RequestOptions options = new RequestOptions().setHost("127.0.0.1").setPort(port);
        Buffer body =
                speech.encodeRequest(CALL, URI.create("http://127.0.0.1/shop.Stock/Take"), options);
        HttpClient client =
                vertx.createHttpClient(
                        new HttpClientOptions()
                                .setProtocolVersion(HttpVersion.HTTP_2)
                                .setHttp2ClearTextUpgrade(false));
        return client.request(options)
                .compose(request -> request.send(body))
                .compose(speech::decodeResponse)
                .toCompletionStage()
                .toCompletableFuture()
                .get();
    }

    private static CallResult callHandler(Vertx vertx, Consumer<DtmExchange> handler)
            throws Exception {
        var method =
                UnaryCall.method(
                        "shop.Stock",
                        "Take",
                        Authenticator.allowAll(),
                        (call, principal, request) -> {
                            assertThat(request).asString(UTF_8).isEqualTo("7 apples");
                            handler.accept(
                                    new DtmGrpcExchange(call, principal, DtmGrpcConverter::gid));
                        });
        var service = ServerServiceDefinition.builder("shop.Stock").addMethod(method).build();
        try (GrpcServer server =
                new GrpcServer(
                        ProtocolTraffic.untracked("test"),
                        new GrpcServer.CallLimits(1_024, 8_192, 1),
                        builder -> builder.addService(service))) {
            server.listen("test", "127.0.0.1", 0, null, null);
            return callBranch(vertx, server.endpoints().getFirst().port());
        }
    }

    @Test
    void responseStatusSurvivesARoundTrip() throws Exception {
        Vertx vertx = Vertx.vertx();
        try {
            assertThat(callHandler(vertx, exchange -> exchange.respond(Map.of("gid", "x"))))
                    .isEqualTo(CallResult.SUCCESS);
            CallResult refused =
                    callHandler(vertx, exchange -> exchange.fail("keine Äpfel, 100 %"));
            assertThat(refused.kind()).isEqualTo(Kind.FAILURE);
            assertThat(refused.problem()).contains("keine Äpfel, 100 %");
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().get();
        }
    }

    @Test
    void protobufFieldsAreReadByNumber() throws Exception {
        Buffer pair =
                ProtobufMessage.Writer.message().string(1, "status").string(2, "succeed").buffer();
        Buffer message =
                ProtobufMessage.Writer.message()
                        .string(1, "g")
                        .bytes(5, pair.getBytes())
                        .string(200, "x".repeat(300))
                        .buffer();
        ProtobufMessage read = ProtobufMessage.read(ByteBuffer.wrap(message.getBytes()));
        assertThat(read.string(1)).isEqualTo("g");
        assertThat(read.stringMap(5)).isEqualTo(Map.of("status", "succeed"));
        assertThat(read.string(200)).hasSize(300);
        assertThat(read.string(7)).isEmpty();
    }
}
