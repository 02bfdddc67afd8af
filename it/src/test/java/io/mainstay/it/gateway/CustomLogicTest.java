package io.mainstay.it.gateway;

import static io.mainstay.it.gateway.GatewayScenario.DEADLINE;
import static io.mainstay.it.gateway.GatewayScenario.SECRET;
import static io.mainstay.it.gateway.GatewayScenario.base64;
import static io.mainstay.it.gateway.GatewayScenario.bearer;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import redis.clients.jedis.Jedis;

import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/// Scripts, forward authentication, static files and instance selection, on one shared node.
class CustomLogicTest {

    @TempDir static Path directory;
    private static EmbeddedNode node;
    private static GatewayScenario gateway;
    private static Jedis redis;
    private static String echo;
    private static Path site;

    @BeforeAll
    static void start() throws Exception {
        site = Files.createDirectories(directory.resolve("www/default/shop"));
        Files.writeString(site.resolve("index.html"), "home");
        int port = ReservedPorts.reserve();
        node =
                EmbeddedNode.start(
                        directory,
                        "gateway.port=" + port,
                        "gateway.static-root=" + directory.resolve("www"));
        gateway = new GatewayScenario(node, port, directory);
        echo = "http://127.0.0.1:" + gateway.echo("ECHO", "");
        redis = new Jedis("127.0.0.1", node.redisPort(), (int) DEADLINE.toMillis());
    }

    @AfterAll
    static void stop() {
        redis.close();
        gateway.close();
        node.close();
    }

    @AfterEach
    void memoryIsReleased() {
        for (String pool : List.of("gateway-filters", "gateway-bodies")) {
            Pattern empty = Pattern.compile("pool_used_bytes\\{pool=\"" + pool + "\"} 0");
            Conditions.await(
                    "an empty " + pool,
                    DEADLINE,
                    () -> empty.matcher(TestHttp.get(node.httpUrl() + "/metrics").body()).find());
        }
    }

    private static String onRequest(String source, String... args) {
        return script("RequestScript", source, args);
    }

    private static String script(String filter, String source, String... args) {
        return "{name: %s, args: {source: \"%s\", %s}}"
                .formatted(filter, source, String.join(", ", args));
    }

    private static HttpResponse<String> post(String body, String... headers) throws Exception {
        return gateway.send(
                gateway.request("/", headers).POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    @Test
    void tokenCheckOfTheGuideAdmitsOnlyUsersWithASession() throws Exception {
        gateway.echo("AUTH", "");
        gateway.echo("SYSTEM", "");
        gateway.importTokenCheck();
        String user = "{'user_key':'k1','user_id':1780000000000000001,'username':'张 三'}";
        String token = bearer(512, SECRET, user);
        assertThat(gateway.get("/auth/login", "user_id", "1", "From-Source", "inner").body())
                .startsWith("<> /login")
                .doesNotContain("user_id", "inner");
        assertThat(gateway.status("/system/public/a")).isEqualTo(200);
        assertThat(gateway.get("/system/users").body())
                .isEqualTo("{\"code\":401,\"msg\":\"The token is not a signed JWT\"}");

        redis.set("login_tokens:k1", "session");
        assertThat(
                        gateway.get(
                                        "/system/users",
                                        "Authorization",
                                        token,
                                        "user_id",
                                        "1",
                                        "from-source",
                                        "inner")
                                .body())
                .contains(
                        "user_id[1780000000000000001]",
                        "user_key[k1]",
                        "username[%E5%BC%A0%20%E4%B8%89]")
                .doesNotContain("inner");

        int served = gateway.echoedRequests.get();
        for (String bad :
                List.of(
                        bearer(512, "another", user),
                        bearer(256, SECRET, user),
                        bearer(512, SECRET, user.replace("{", "{'exp':1,")),
                        bearer(512, SECRET, "{'user_key':'k1'}"),
                        token.replaceFirst(" [^.]+", " " + base64("{\"alg\":\"none\"}")))) {
            assertThat(gateway.status("/system/users", "Authorization", bad))
                    .as(bad)
                    .isEqualTo(401);
        }
        redis.del("login_tokens:k1");
        assertThat(gateway.status("/system/users", "Authorization", token)).isEqualTo(401);
        assertThat(gateway.echoedRequests).hasValue(served);
    }

    @Test
    void scriptWaitsForTheKeysOfAnIssuer() throws Exception {
        KeyPair pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        String keys =
                "{\"keys\":[{\"kty\":\"OKP\",\"crv\":\"Ed25519\",\"x\":\"%s\"}]}"
                        .formatted(
                                base64(Arrays.copyOfRange(pair.getPublic().getEncoded(), 12, 44)));
        int issuer =
                gateway.serve(
                        "ISSUER",
                        "",
                        exchange -> {
                            exchange.sendResponseHeaders(200, 0);
                            exchange.getResponseBody().write(keys.getBytes(StandardCharsets.UTF_8));
                            exchange.close();
                        });
        gateway.route(
                echo,
                onRequest(
                        "local c = jwt.verify(request.header('T')) or respond(401) request.set_caller(c.sub, unpack(c.roles))",
                        "jwt.jwk-set-uri: 'http://127.0.0.1:" + issuer + "/'"),
                "RequireRole=b",
                "'SetRequestHeader=User, {caller}'");
        String signed =
                base64("{\"alg\":\"EdDSA\"}")
                        + "."
                        + base64("{\"sub\":\"ann\",\"roles\":[\"a\",\"b\"],\"exp\":99999999999}");
        Signature signature = Signature.getInstance("Ed25519");
        signature.initSign(pair.getPrivate());
        signature.update(signed.getBytes(StandardCharsets.UTF_8));

        assertThat(gateway.get("/", "T", signed + "." + base64(signature.sign())).body())
                .contains("user[ann]");
        assertThat(gateway.status("/", "T", bearer(256, keys, "{'exp':99999999999}").substring(7)))
                .isEqualTo(401);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "error('hidden')",
                "return false",
                "pcall(function() while true do end end)",
                "local t = {} for i = 1, 10 do t[i] = ('x'):rep(200000) redis.call('GET', 'a') end",
                "for i = 1, 17 do redis.call('GET', 'a') end",
                "pcall(redis.call, 'GET', 'a')",
                "redis.call('DEL', 'a')",
                "redis.call('GET')",
                "coroutine.yield()",
                "jwt.verify('a')",
                "request.set_header('Content-Length', 0)",
                "request.set_header('A', string.char(13, 10))",
                "request.set_header('A', ('x'):rep(40000))",
                "request.matches('/*a*a')",
                "respond(101)"
            })
    void failingScriptDeniesTheRequest(String source) throws Exception {
        gateway.route(echo, onRequest(source));
        int served = gateway.echoedRequests.get();

        assertThat(gateway.get("/").body())
                .contains("\"status\":500", "script-failed")
                .doesNotContain("hidden");
        assertThat(gateway.echoedRequests).hasValue(served);
    }

    @Test
    void scriptsReadAndChangeRequestsAndResponses() throws Exception {
        redis.select(3);
        redis.hset("plans", "ann", "gold");
        redis.select(0);
        gateway.route(
                echo,
                onRequest(
                        """
        local function plans(user) return redis.call('hmget', 'plans', user, 'bob') end
        local found = plans(cjson.decode(request.body()).user)
        request.set_path('/' .. found[1] .. '/' .. tostring(found[2]))
        request.set_variable('seen', request.method() .. request.cookie('c'))
        """
                                .replace('\n', ' '),
                        "database: 3",
                        "max-memory: 64KB"),
                script(
                        "ResponseScript",
                        "response.remove_header('X-Internal') response.set_header('Seen', request.variable('seen')) response.set_status(response.status() + 1)"));

        HttpResponse<String> response = post("{\"user\":\"ann\"}", "Cookie", "c=1");
        assertThat(response.body()).startsWith("<> /gold/false").endsWith("{\"user\":\"ann\"}");
        assertThat(response.statusCode()).isEqualTo(201);
        assertThat(response.headers().map())
                .containsEntry("seen", List.of("POST1"))
                .doesNotContainKey("x-internal");
        assertThat(post("x".repeat(20_000)).statusCode()).isEqualTo(413);
        assertThat(
                        TestHttp.call(
                                        "POST",
                                        node.httpUrl() + "/api/v1/gateway/explain",
                                        "{\"url\":\"http://shop/\"}")
                                .body())
                .contains("not evaluated")
                .doesNotContain("plans");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Compress",
                "LocalResponseCache=1m",
                "'RewriteResponseBody=a, b'",
                "StaticFiles=shop",
                "SetStatus=200"
            })
    void failingResponseScriptWithholdsTheResponse(String other) throws Exception {
        gateway.route(
                other.startsWith("S") ? "no://op" : echo,
                other,
                script("ResponseScript", "assert(not request.header('Fail'))"));

        assertThat(gateway.status("/")).isEqualTo(200);
        assertThat(gateway.get("/", "Fail", "1").body()).startsWith("{\"status\":500");
        assertThat(gateway.status("/")).isEqualTo(200);
    }

    @Test
    void withheldResponseIsNotRequestedAgainWithItsIdempotencyKey() throws Exception {
        gateway.route(
                echo, "IdempotencyKey", script("ResponseScript", "respond(402, 'pay', {A = 1})"));
        int served = gateway.echoedRequests.get();

        assertThat(post("a", "Idempotency-Key", "k").body()).isEqualTo("pay");
        assertThat(post("a", "Idempotency-Key", "k").headers().firstValue("A")).hasValue("1");
        assertThat(gateway.echoedRequests).hasValue(served + 1);
    }

    @Test
    void responseCacheSeparatesTheUsersOfAScript() throws Exception {
        gateway.route(
                echo,
                onRequest("request.set_header('User', request.header('T'))"),
                "LocalResponseCache=1m");
        int served = gateway.echoedRequests.get();
        for (String user : List.of("ann", "bob", "ann")) {
            assertThat(gateway.get("/me", "T", user).body()).contains("user[" + user + "]");
        }
        assertThat(gateway.echoedRequests).hasValue(served + 2);
    }

    @Test
    void routeReadsItsOwnNamespaceAndADefaultFilterDoesNot() throws Exception {
        redis.set("owner", "default");
        gateway.importFile(
                """
        spring.cloud.gateway:
          default-filters: [Compress, %s]
          routes:
            - {id: files, uri: 'no://op', predicates: [Path=/], filters: [StaticFiles=shop], metadata.namespace: team}
            - {id: keys, uri: 'no://op', filters: [%s], metadata.namespace: team}
        """
                        .formatted(
                                onRequest("request.set_variable('v', redis.call('GET', 'owner'))"),
                                onRequest(
                                        "respond(200, request.variable('v') .. redis.call('EXISTS', 'owner'))")));

        assertThat(gateway.get("/keys").body()).isEqualTo("default0");
        assertThat(gateway.get("/").body()).contains("files-unavailable");
    }

    /// Starts a service that responds with the status and `Cache-Control` in the client's
    /// `Authorization`, and returns the requests that it is asked about.
    private static List<String> startAuthService(String name) throws Exception {
        List<String> checked = new CopyOnWriteArrayList<>();
        gateway.serve(
                name,
                "",
                exchange -> {
                    var sent = exchange.getRequestHeaders();
                    checked.add(sent.get("X-Forwarded-Method") + " " + sent.get("X-Forwarded-Uri"));
                    String[] wanted = sent.getFirst("Authorization").split(" ", 2);
                    var headers = exchange.getResponseHeaders();
                    headers.add("Cache-Control", wanted[wanted.length - 1]);
                    headers.add("User", "ann");
                    headers.add("Roles", "buyer, admin");
                    headers.add("Location", "/login");
                    exchange.sendResponseHeaders(Integer.parseInt(wanted[0]), 0);
                    exchange.getResponseBody()
                            .write(
                                    exchange.getRequestURI()
                                            .toString()
                                            .getBytes(StandardCharsets.UTF_8));
                    exchange.close();
                });
        return checked;
    }

    @Test
    void forwardAuthCopiesTheIdentityAndRelaysDenials() throws Exception {
        List<String> checked = startAuthService("CHECK");
        String filter =
                "{name: ForwardAuth, args: {uri: 'lb://check/c?a=1', caller-header: User, roles-header: Roles, response-headers: Tenant, except: /open/**, timeout: 60s}}";
        gateway.route(echo, filter, "RequireRole=admin");

        String upload = "x".repeat(300_000);
        assertThat(
                        post(
                                        upload,
                                        "Authorization",
                                        "200",
                                        "User",
                                        "root",
                                        "Tenant",
                                        "other",
                                        "X-Forwarded-Uri",
                                        "/open")
                                .body())
                .contains("user[ann]")
                .doesNotContain("tenant")
                .endsWith(upload);
        assertThat(checked).containsExactly("[POST] [/]");
        HttpResponse<String> denied = gateway.get("/", "Authorization", "302");
        assertThat(denied.statusCode() + denied.body()).isEqualTo("302/c?a=1");
        assertThat(denied.headers().map()).containsKey("location").doesNotContainKey("user");
        assertThat(gateway.status("/", "Authorization", "500")).isEqualTo(503);

        gateway.route(echo, filter);
        assertThat(gateway.get("/open/a", "User", "root").body())
                .startsWith("<>")
                .doesNotContain("root");
    }

    @Test
    void forwardAuthCachesOnlyAdmissionsOfTheSameInput() throws Exception {
        List<String> checked = startAuthService("CACHED");
        gateway.route(echo, "'ForwardAuth=lb://cached, 1h'");
        for (int round = 0; round < 2; round++) {
            assertThat(gateway.status("/a", "Authorization", "200")).isEqualTo(200);
            assertThat(gateway.status("/b", "Authorization", "200")).isEqualTo(200);
            assertThat(gateway.status("/a", "Authorization", "401")).isEqualTo(401);
            assertThat(gateway.status("/a", "Authorization", "200 no-store")).isEqualTo(200);
        }
        assertThat(checked).hasSize(6);

        gateway.route(
                echo,
                "{name: ForwardAuth, args: {uri: 'lb://cached', ttl: 1h, describe-request: false}}");
        checked.clear();
        gateway.get("/a", "Authorization", "200");
        gateway.get("/b", "Authorization", "200");
        assertThat(checked).containsExactly("null null");

        gateway.route(echo, "'ForwardAuth=lb://cached, 50ms'");
        Conditions.await(
                "an expired admission",
                DEADLINE,
                () -> gateway.status("/a", "Authorization", "200") == 200 && checked.size() > 2);
    }

    @Test
    void identityHeadersAreRemovedInBothSpellings() throws Exception {
        startAuthService("ALIASES");
        for (String filter :
                List.of(
                        "{name: ForwardAuth, args: {uri: 'lb://aliases', caller-header: X-User}}",
                        "{name: RequestScript, args: {source: \"request.remove_header('X-User')\"}}")) {
            gateway.route(echo, filter);
            assertThat(
                            gateway.get(
                                            "/",
                                            "Authorization",
                                            "200",
                                            "X_User",
                                            "root",
                                            "X_Other",
                                            "kept")
                                    .body())
                    .contains("kept")
                    .doesNotContain("root");
        }
    }

    @Test
    void forwardAuthRelaysCookiesAndDropsTheEncodingOfAnOmittedBody() throws Exception {
        gateway.serve(
                "ROTATING",
                "",
                exchange -> {
                    exchange.getResponseHeaders().add("Set-Cookie", "session=2");
                    exchange.getResponseHeaders().add("Content-Encoding", "gzip");
                    exchange.sendResponseHeaders(
                            exchange.getRequestHeaders().containsKey("Cookie") ? 200 : 401, 0);
                    exchange.getResponseBody().write(new byte[20_000]);
                    exchange.close();
                });
        gateway.route(
                echo,
                "{name: ForwardAuth, args: {uri: 'lb://rotating', ttl: 1h, relay-cookies: true}}");
        for (int round = 0; round < 2; round++) {
            assertThat(gateway.get("/", "Cookie", "session=1").headers().allValues("Set-Cookie"))
                    .containsExactly("session=2");
        }
        assertThat(gateway.get("/").headers().map())
                .containsKey("set-cookie")
                .doesNotContainKey("content-encoding");
    }

    @Test
    void forwardAuthDeniesWithoutADecision() throws Exception {
        gateway.serve("STALLED", "", _ -> {});
        gateway.route(echo, "{name: ForwardAuth, args: {uri: 'lb://stalled', timeout: 50ms}}");
        assertThat(gateway.get("/").body()).contains("auth-unavailable");
        gateway.route(echo, "'ForwardAuth=lb://unregistered'");
        assertThat(gateway.get("/").body()).contains("auth-unavailable", "no-instance");
        gateway.route(echo, "'ForwardAuth=" + node.httpUrl() + "/metrics'");
        assertThat(gateway.get("/").body()).contains("auth-unavailable", "forbidden-target");
    }

    @Test
    void staticFilesHaveAFallbackPageValidatorsAndRanges() throws Exception {
        Files.writeString(site.resolve("a b.js"), "0123456789");
        Files.writeString(site.resolve("empty.css"), "");
        Files.writeString(
                Files.createDirectory(site.resolve("docs")).resolve("index.html"), "docs");
        gateway.route(
                "no://op",
                "{name: StaticFiles, args: {directory: shop, fallback: index.html, max-age: 1m}}",
                "StripPrefix=1");

        assertThat(gateway.get("/app/orders/42").body()).isEqualTo("home");
        assertThat(gateway.get("/app/users/a.b", "Accept", "text/html").body()).isEqualTo("home");
        assertThat(gateway.status("/app/missing.js")).isEqualTo(404);
        assertThat(gateway.status("/app/empty.css")).isEqualTo(200);
        assertThat(gateway.get("/app/docs?a").headers().firstValue("Location"))
                .hasValue("./docs/?a");
        assertThat(gateway.get("/app/docs/").body()).isEqualTo("docs");
        assertThat(post("a").statusCode()).isEqualTo(405);

        String path = "/app/a%20b.js";
        var headers = gateway.send(gateway.request(path).HEAD()).headers();
        assertThat(headers.map().toString())
                .contains("content-length=[10]", "text/javascript", "max-age=60");
        String etag = headers.firstValue("ETag").orElseThrow();
        assertThat(gateway.status(path, "If-None-Match", etag)).isEqualTo(304);
        assertThat(gateway.get(path, "Range", "bytes=2-4", "If-Range", etag).body())
                .isEqualTo("234");
        assertThat(gateway.get(path, "Range", "bytes=-2").body()).isEqualTo("89");
        assertThat(gateway.status(path, "Range", "bytes=10-")).isEqualTo(416);
        Files.writeString(site.resolve("a b.js"), "abcdefghij");
        assertThat(gateway.get(path, "Range", "bytes=2-4", "If-Range", etag).body())
                .isEqualTo("abcdefghij");
    }

    @Test
    void largeFileIsStreamed() throws Exception {
        byte[] bytes = new byte[12_000_001];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (i % 251);
        }
        Files.write(site.resolve("large.txt"), bytes);
        gateway.route("no://op", "StaticFiles=shop", "Compress");

        try (InputStream paused = download("identity");
                InputStream abandoned = download("identity");
                InputStream compressed = new GZIPInputStream(download("gzip"))) {
            assertThat(abandoned.read()).isZero();
            assertThat(Arrays.mismatch(compressed.readAllBytes(), bytes)).isEqualTo(-1);
            assertThat(Arrays.mismatch(paused.readAllBytes(), bytes)).isEqualTo(-1);
        }
        assertThat(Arrays.mismatch(downloadOverHttp2(), bytes)).isEqualTo(-1);
    }

    /// The JDK's client cannot start with HTTP/2 on a plaintext port.
    private static byte[] downloadOverHttp2() throws Exception {
        Vertx vertx = Vertx.vertx();
        var client =
                vertx.createHttpClient(
                        new HttpClientOptions()
                                .setProtocolVersion(HttpVersion.HTTP_2)
                                .setHttp2ClearTextUpgrade(false));
        try {
            String url = gateway.request("/large.txt").build().uri().toString();
            return client.request(new RequestOptions().setAbsoluteURI(url))
                    .compose(
                            request -> {
                                var body = request.response().compose(HttpClientResponse::body);
                                return request.end().compose(_ -> body);
                            })
                    .await(1, TimeUnit.MINUTES)
                    .getBytes();
        } finally {
            client.close().await();
            vertx.close().await();
        }
    }

    private static InputStream download(String encoding) throws Exception {
        return gateway.client
                .send(
                        gateway.request("/large.txt", "Accept-Encoding", encoding).build(),
                        HttpResponse.BodyHandlers.ofInputStream())
                .body();
    }

    @Test
    void staticFilesStayInTheirDirectoryAndBehindTheirGuards() throws Exception {
        Files.createSymbolicLink(
                site.resolve("link.txt"),
                Files.writeString(directory.resolve("private.txt"), "private"));
        Files.createSymbolicLink(site.resolveSibling("outside"), directory);
        Files.writeString(site.resolve(".env"), "private");
        Files.writeString(Files.createDirectory(site.resolve("admin")).resolve("a.txt"), "private");
        gateway.importFile(
                """
        spring.cloud.gateway.routes:
          - {id: a, uri: 'no://op', predicates: [Path=/admin/**], filters: [StaticFiles=shop, RequestScript=respond(403)]}
          - {id: b, uri: 'no://op', predicates: [Path=/private.txt], filters: [StaticFiles=outside]}
          - {id: c, uri: 'no://op', filters: [StaticFiles=shop]}
        """);
        for (String path :
                List.of(
                        "/link.txt",
                        "/.env",
                        "/%2e%2e/shop/index.html",
                        "/admin/a.txt",
                        "//admin/a.txt",
                        "/;/admin/a.txt",
                        "/admin%2Fa.txt",
                        "/%61dmin/a.txt")) {
            assertThat(gateway.status(path)).as(path).isIn(400, 403, 404);
        }
        assertThat(gateway.status("/private.txt")).isEqualTo(503);
    }

    private static Set<String> instancesFor(String path) throws Exception {
        Set<String> found = new HashSet<>();
        for (int i = 0; i < 4; i++) {
            found.add(gateway.get(path).body().split(" ", 2)[0].replace("'", ""));
        }
        return found;
    }

    @Test
    void instancesAreSelectedByMetadata() throws Exception {
        gateway.echo("GRAY", "'v':'2'");
        gateway.route(
                "lb://gray", "'SelectInstances=v, query:v'", "'SelectInstances=tag, query:tag'");
        assertThat(instancesFor("/")).containsExactly("<v:2>");

        gateway.echo("GRAY", "");
        gateway.echo("GRAY", "'v':'2','tag':'a'");
        assertThat(instancesFor("/")).containsExactly("<>");
        assertThat(instancesFor("/?v=3&tag=a")).containsExactly("<>");
        assertThat(instancesFor("/?v=2")).containsExactly("<v:2>");
        assertThat(instancesFor("/?v=2&tag=a")).containsExactly("<v:2,tag:a>");

        gateway.route("lb://gray", "'SelectInstances=v, query:v, 2, none'");
        assertThat(instancesFor("/")).containsOnly("<v:2>", "<v:2,tag:a>");
        assertThat(gateway.status("/?v=3")).isEqualTo(503);
    }

    @Test
    void importReportsOpenRoutesAndForwardsWithoutATarget() throws Exception {
        String notes =
                gateway.importFile(
                        """
        spring.cloud.gateway.routes:
          - {id: a, uri: 'lb://a', predicates: [Path=/a/**], filters: ['CircuitBreaker=a, forward:/sorry']}
          - {id: b, uri: 'forward:/a/1', predicates: [Path=/b/**], filters: ['ForwardAuth=lb://auth']}
          - {id: c, uri: 'forward:/page', predicates: [Path=/c/**], filters: ['RequestScript=local a']}
        """);
        assertThat(notes)
                .contains(
                        "Java",
                        "every caller: a.",
                        "checks the caller: c",
                        "yml:2: route 'a': forward:/sorry",
                        "yml:4: route 'c': forward:/page")
                .doesNotContain("route 'b'");
    }
}
