package io.mainstay.head.nacos.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosFields;
import io.mainstay.head.nacos.wire.NacosPayload;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.List;

/// Checks how both transports route and authenticate a request, and report its failure.
class NacosRoutingTest {
    private TestNacosServer server;
    private TestGrpcClient client;
    private volatile RuntimeException failure;

    @BeforeEach
    void start() throws IOException {
        NacosRoutes routes = new NacosRoutes();
        routes.grpc(
                "EchoRequest",
                "EchoResponse",
                call -> call.respond(out -> out.writeStringProperty("echo", echo(call))));
        for (String path : List.of("/v1/echo", "/v2/echo")) {
            routes.http(HttpMethod.POST, path, call -> call.text(echo(call)));
        }
        server = new TestNacosServer(Vertx.vertx(), routes);
        client = server.connect();
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    private String echo(NacosCall call) {
        if (failure != null) {
            throw failure;
        }
        return call.principal().name() + " in " + call.namespace(call.fields().string("tenant"));
    }

    private HttpResponse<String> post(String path) {
        return server.send("POST", path, "accessToken=" + TestNacosServer.TOKEN).join();
    }

    private static void assertError(NacosPayload response, String type, int code) {
        assertThat(response.type()).isEqualTo(type);
        assertThat(response.body().bool("success", true)).isFalse();
        assertThat(response.body().integer("errorCode", 0)).isEqualTo(code);
    }

    @Test
    void grpcRequestIsRoutedByItsType() throws Exception {
        assertError(client.request("OtherRequest", "{}"), "ErrorResponse", 302);

        NacosPayload response = client.request("EchoRequest", "{\"tenant\":\"public\"}");

        assertThat(response.type()).isEqualTo("EchoResponse");
        assertThat(response.body().string("echo")).isEqualTo("ann in shop");
    }

    @Test
    void serverAndHealthChecksNeedNoLogin() throws Exception {
        assertThat(client.request("ServerCheckRequest", "", "{}").body().string("connectionId"))
                .isNotEmpty();
        assertThat(client.request("HealthCheckRequest", "", "{}").type())
                .isEqualTo("HealthCheckResponse");
    }

    @Test
    void eachGrpcRequestIsAuthenticatedBeforeItsBodyIsParsed() throws Exception {
        assertError(client.request("EchoRequest", "{"), "EchoResponse", 400);
        assertError(client.request("EchoRequest", "expired", "{"), "EchoResponse", 403);
        assertError(client.request("EchoRequest", "", "{"), "EchoResponse", 403);
    }

    @Test
    void httpPathsToleratePrefixAndExtraSlashes() {
        for (String path : List.of("/v1/echo", "/nacos/v1/echo", "/nacos//v1/echo/")) {
            assertThat(post(path + "?tenant=dev").body()).isEqualTo("ann in dev");
        }
    }

    @Test
    void unknownPathAndWrongMethodDiffer() {
        var wrongMethod = server.send("GET", "/v1/echo", "").join();

        assertThat(wrongMethod.statusCode()).isEqualTo(405);
        assertThat(wrongMethod.headers().firstValue("Allow")).contains("POST");
        assertThat(post("/v1/other").statusCode()).isEqualTo(404);
    }

    @Test
    void httpRequestNeedsATokenAndNoOrigin() {
        String path = "/v1/echo?accessToken=" + TestNacosServer.TOKEN;

        assertThat(server.send("POST", path, "").join().statusCode()).isEqualTo(200);
        assertThat(server.send("POST", "/v1/echo", "").join().statusCode()).isEqualTo(403);
        assertThat(server.send("POST", path, "", "Origin", "null").join().statusCode())
                .isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({
        "INVALID, 400, 20002",
        "NOT_FOUND, 404, 20004",
        "CONFLICT, 500, 20005",
        "LIMIT, 429, 5031",
        "UNAVAILABLE, 503, 30000"
    })
    void rejectionHasTheErrorFormatOfEachApi(Result.Kind kind, int status, int code)
            throws Exception {
        failure = NacosException.of(new Result.Rejected<>(kind, "why"));

        var v1 = post("/v1/echo");
        var v2 = post("/v2/echo");

        assertThat(List.of(v1.statusCode(), v2.statusCode())).containsOnly(status);
        assertThat(v1.body()).isEqualTo("why");
        assertThat(NacosFields.parse(v2.body()).asStringMap())
                .containsEntry("code", Integer.toString(code))
                .containsEntry("data", "why");
        assertError(client.request("EchoRequest", "{}"), "EchoResponse", status);
    }

    @Test
    void unknownResultIsARetriableError() throws Exception {
        failure = NacosException.of(new Result.Unknown<>("timeout"));

        assertError(client.request("EchoRequest", "{}"), "EchoResponse", 503);
    }

    @Test
    void bugInAHandlerFailsOnlyItsRequestAndRevealsNothing() throws Exception {
        failure = new IllegalStateException("planted");
        NacosPayload response = client.request("EchoRequest", "{}");
        assertError(response, "EchoResponse", 500);
        assertThat(response.body().string("message")).doesNotContain("planted");

        failure = null;
        assertThat(client.request("EchoRequest", "{}").body().bool("success", false)).isTrue();
    }
}
