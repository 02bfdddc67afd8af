package io.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.server.node.ServerNode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Checks the admin API of a node with all domains against `openapi.yaml`: the paging of every
/// list, and the stats that domains add to the overview.
class AdminApiResponsesTest {

    private static final JsonMapper MAPPER = JsonMapper.builder().build();
    private static final String PASSWORD = "root password";
    private static final List<String> NAMES = List.of("a1", "a2", "a3");

    /// Lists that can be too large to read whole. A request reads a bounded number of items from a
    /// position.
    private static final Set<String> READ_BY_CURSOR =
            Set.of(
                    "/transactions",
                    "/coordination/znodes",
                    "/messaging/mqtt/sessions",
                    "/messaging/mqtt/retained",
                    "/messaging/jms/scheduled",
                    "/kv/keys",
                    "/kv/leases",
                    "/redis/databases/{database}/keys",
                    "/redis/databases/{database}/key",
                    "/rocketmq/groups/{group}/dead-letters",
                    "/rocketmq/topics/{topic}/pending",
                    "/rocketmq/topics/{topic}/messages",
                    "/messaging/queues/{queue}/messages",
                    "/messaging/topics/{topic}/partitions/{partition}/records");

    /// Lists that only clients of other protocols can fill.
    private static final Set<String> EMPTY =
            Set.of(
                    "/registry/subscribers",
                    "/documents/{group}/{document}/clients",
                    "/transaction-differences",
                    "/rocketmq/groups",
                    "/traffic/connections",
                    "/messaging/connections",
                    "/messaging/channels",
                    "/messaging/jms/subscriptions",
                    "/messaging/jms/xa",
                    "/messaging/consumers");

    private static ServerNode node;
    private static HttpClient client;
    private static JsonNode document;

    /// A version of the routes that adds all of them at once.
    private static long rollbackRevision;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = LoopbackNode.start(directory, Map.of());
        client = HttpClient.newHttpClient();
        change("PUT", "/users/root", "{'password':'" + PASSWORD + "'}");
        String yaml = send("GET", "/openapi.yaml", "").body();
        document =
                MAPPER.valueToTree(new Load(LoadSettings.builder().build()).loadFromString(yaml));
        for (String name : NAMES) {
            populate(name);
        }
        long complete = get("/gateway/routes").get("revision").asLong();
        change("POST", "/gateway/versions/0", "");
        rollbackRevision =
                change("POST", "/gateway/versions/" + complete, "").get("revision").asLong();
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> get("/messaging/groups"));
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    /// Adds an item to every list.
    private static void populate(String name) throws Exception {
        String instance = "{'host':'127.0.0.1','port':1}";
        change("PUT", "/users/" + name, "{'role':'VIEWER'}");
        change("PUT", "/access-keys/" + name, "{'user':'a1'}");
        change("PUT", "/role-mappings/ldap:" + name, "{'role':'VIEWER'}");
        change("PUT", "/namespaces/" + name, "{}");
        change("PUT", "/registry/instances/a1/" + name, instance);
        change("PUT", "/registry/instances/" + name + "/a1", instance);
        change("PUT", "/registry/instances/a1/a1?namespace=" + name, instance);
        change(
                "PUT",
                "/jobs/" + name,
                "{'schedule':'2999-01-01T00:00:00Z','target':'lb://a1/run'}");
        change(
                "PUT",
                "/gateway/routes/" + name,
                "{'uri':'lb://a1','predicates':['Path=/" + name + "']}");
        for (String path : List.of("a1/a1", "g/" + name, "g/d?namespace=" + name)) {
            change("PUT", "/documents/" + path, "{'content':'" + name + "'}");
        }
        change("PUT", "/messaging/vhosts/" + name, "{}");
        change("PUT", "/messaging/queues/" + name, "{}");
        change(
                "POST",
                "/messaging/bindings",
                "{'source':'amq.direct','destination':'" + name + "'}");
        change(
                "PUT",
                "/messaging/policies/" + name,
                "{'pattern':'x','definition':{'max-length':1}}");
        change("PUT", "/messaging/permissions/" + name, "{'read':'.*'}");
        change("PUT", "/messaging/vhost-limits/" + name + "/max-queues", "{'most':1}");
        change("PUT", "/messaging/user-limits/" + name + "/max-channels", "{'most':1}");
        change("PUT", "/messaging/topics/" + name, "{}");
        change("PUT", "/messaging/quotas", "{'user':'" + name + "','producerByteRate':1}");
        change(
                "POST",
                "/messaging/acls",
                "{'add':[{'resource':'topic','pattern':'literal','name':'"
                        + name
                        + "','principal':'User:*','host':'*','operation':'all','permission':'allow'}]}");
        String revoked =
                "[{'resource':'group','pattern':'literal','name':'closed-"
                        + name
                        + "','principal':'User:*','host':'*','operation':'all','permission':'allow'}]}";
        change("POST", "/messaging/acls", "{'add':" + revoked);
        change("POST", "/messaging/acls", "{'remove':" + revoked);
        // The first request creates the offsets topic, which the coordinator then loads.
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () ->
                                change(
                                        "PUT",
                                        "/messaging/groups/" + name + "/topics/" + name,
                                        "{'to':'earliest'}"));
        String session =
                change("POST", "/coordination/sessions", "{'timeoutMs':3600000}")
                        .path("session")
                        .asString();
        change("PUT", "/coordination/locks/" + name, "{'session':'" + session + "'}");
        change("POST", "/coordination/counters/" + name, "{}");
        change("POST", "/coordination/filters/" + name, "{'add':['k'],'expected':10}");
        change("PUT", "/coordination/caches/" + name + "/k", "{'value':'v'}");
        change("PUT", "/coordination/caches/a1/" + name, "{'value':'v'}");
    }

    private static HttpResponse<String> send(String method, String path, String body)
            throws Exception {
        return sendAs("root", method, path, body);
    }

    private static HttpResponse<String> sendAs(String user, String method, String path, String body)
            throws Exception {
        byte[] credentials = (user + ":" + PASSWORD).getBytes(StandardCharsets.UTF_8);
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(node.addresses().get("http") + "/api/v1" + path))
                        .timeout(Duration.ofMinutes(1))
                        .header(
                                "Authorization",
                                "Basic " + Base64.getEncoder().encodeToString(credentials))
                        .method(
                                method,
                                HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                        .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private static JsonNode change(String method, String path, String body) throws Exception {
        HttpResponse<String> response = send(method, path, body);
        assertThat(response.statusCode()).as("%s: %s", path, response.body()).isIn(200, 201);
        return MAPPER.readTree(response.body());
    }

    private static JsonNode get(String path) throws Exception {
        return change("GET", path, "");
    }

    private static JsonNode resolve(JsonNode schema) {
        return schema.has("$ref")
                ? document.at(schema.get("$ref").asString().substring(1))
                : schema;
    }

    /// Returns the schema of a field; a missing node if there is none.
    private static JsonNode property(JsonNode reference, String name) {
        JsonNode schema = resolve(reference);
        for (JsonNode part : schema.path("allOf")) {
            if (!property(part, name).isMissingNode()) {
                return property(part, name);
            }
        }
        return resolve(schema.path("properties").path(name));
    }

    /// Returns the paths of all GET routes that respond with `items`, except [#READ_BY_CURSOR].
    static List<String> lists() {
        List<String> lists = new ArrayList<>();
        for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
            JsonNode schema =
                    path.getValue().at("/get/responses/200/content/application~1json/schema");
            if (!property(schema, "items").isMissingNode()) {
                lists.add(path.getKey().substring("/api/v1".length()));
            }
        }
        assertThat(lists).containsAll(READ_BY_CURSOR).containsAll(EMPTY);
        lists.removeAll(READ_BY_CURSOR);
        return lists;
    }

    /// Returns the items without their numbers, because ages and rates change between requests.
    private static List<String> items(JsonNode list) {
        return list.get("items")
                .valueStream()
                .map(item -> item.toString().replaceAll(":-?\\d[\\d.E-]*", ""))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("lists")
    void listIsWholeUnlessAPageIsRequested(String template) throws Exception {
        assertThat(
                        document.path("paths")
                                .path("/api/v1" + template)
                                .at("/get/parameters")
                                .toString())
                .contains("parameters/Page\"", "parameters/PageSize\"", "parameters/Sort\"");
        String path =
                template.replace("{service}", "a1")
                        .replace("{cache}", "a1")
                        .replace("{group}/{document}", "a1/a1")
                        .replace("{revision}", "" + rollbackRevision);
        JsonNode whole = get(path);
        List<String> all = items(whole);
        assertThat(whole.propertyNames()).doesNotContain("found", "page", "pages");
        assertThat(all).hasSizeGreaterThanOrEqualTo(EMPTY.contains(template) ? 0 : NAMES.size());

        int pages = Math.max(1, (all.size() + 1) / 2);
        List<String> paged = new ArrayList<>();
        for (int number = 1; number <= pages; number++) {
            JsonNode page = get(path + "?pageSize=2&page=" + number);
            assertThat(List.of("total", "found", "page", "pages"))
                    .map(field -> page.get(field).asInt())
                    .containsExactly(all.size(), all.size(), number, pages);
            assertThat(items(page)).hasSizeLessThanOrEqualTo(2);
            paged.addAll(items(page));
        }
        assertThat(paged).isEqualTo(all);

        JsonNode none = get(path + "?page=7&name=no-such-item");
        assertThat(items(none)).isEmpty();
        assertThat(none.get("total").asInt()).isEqualTo(all.size());
        assertThat(none.get("page").asInt()).isEqualTo(1);
        for (String invalid : List.of("page=0", "page=1&pageSize=501", "sort=no-such-field")) {
            assertThat(send("GET", path + "?" + invalid, "").statusCode())
                    .as(invalid)
                    .isEqualTo(400);
        }
    }

    @Test
    void listIsFilteredAndSortedBeforeItIsPaged() throws Exception {
        assertThat(
                        get("/users?name=A&sort=createdMs&reverse=true&page=1&pageSize=2")
                                .findValuesAsString("name"))
                .containsExactly("a3", "a2");
        // Every value of this field is null.
        assertThat(get("/jobs?sort=last").findValuesAsString("name")).isEqualTo(NAMES);
    }

    @Test
    void limitBoundsAListAndCannotBeCombinedWithAPage() throws Exception {
        JsonNode limited = get("/coordination/sessions?limit=2");

        assertThat(items(limited)).hasSize(2);
        assertThat(limited.get("total").asInt()).isEqualTo(NAMES.size());
        assertThat(send("GET", "/coordination/sessions?limit=2&page=1", "").statusCode())
                .isEqualTo(400);
    }

    /// Returns the method and path of every route whose JSON body has declared fields.
    static List<String> routesWithBodies() {
        List<String> routes = new ArrayList<>();
        for (var path : document.path("paths").properties()) {
            for (String method : List.of("put", "post")) {
                if (bodySchema(method, path.getKey()).has("properties")) {
                    routes.add(method + " " + path.getKey());
                }
            }
        }
        return routes;
    }

    private static JsonNode bodySchema(String method, String path) {
        return resolve(
                document.path("paths")
                        .path(path)
                        .path(method)
                        .at("/requestBody/content/application~1json/schema"));
    }

    /// The error for an unknown field lists the fields that the handler reads.
    @ParameterizedTest
    @MethodSource("routesWithBodies")
    void requestBodyHasExactlyTheDescribedFields(String route) throws Exception {
        String[] parts = route.split(" ", 2);
        JsonNode schema = bodySchema(parts[0], parts[1]);
        ObjectNode body = MAPPER.createObjectNode().put("misspelled", 1);
        schema.path("required")
                .forEach(
                        name ->
                                body.set(
                                        name.asString(),
                                        sampleOf(property(schema, name.asString()))));
        String path =
                parts[1].substring("/api/v1".length())
                        .replace("{node}", "1")
                        .replace("{database}", "0")
                        .replace("{limit}", "max-connections")
                        .replaceAll("\\{\\w+}", "a1");
        JsonNode error =
                MAPPER.readTree(
                        send(parts[0].toUpperCase(Locale.ROOT), path + "?path=/a1", body.toString())
                                .body());
        assertThat(error.path("message").asString()).as(route).contains("'misspelled'");
        assertThat(error.get("allowed").asString().split(", "))
                .as(route)
                .containsExactlyInAnyOrderElementsOf(schema.get("properties").propertyNames());
    }

    private static JsonNode sampleOf(JsonNode schema) {
        if (schema.has("enum")) {
            return schema.at("/enum/0");
        }
        return switch (schema.path("type").asString("")) {
            case "integer" -> MAPPER.valueToTree(Math.max(1, schema.path("minimum").asInt(1)));
            case "boolean" -> MAPPER.valueToTree(false);
            case "array" -> MAPPER.createArrayNode();
            case "object" -> MAPPER.createObjectNode();
            default -> MAPPER.valueToTree("1");
        };
    }

    @Test
    void routeChangeFailsIfTheRouteChangedSinceItWasRead() throws Exception {
        String route = "/gateway/routes/edited";
        long read = change("PUT", route, "{'uri':'lb://v1'}").get("revision").asLong();
        change("PUT", "/gateway/routes/unrelated", "{'uri':'lb://other'}");
        assertThat(
                        change("POST", route + "/preview", "{'uri':'lb://v2','filters':['Nope']}")
                                .get("problems"))
                .hasSize(1);
        long saved =
                change("PUT", route + "?ifRevision=" + read, "{'uri':'lb://v2'}")
                        .get("revision")
                        .asLong();
        assertThat(send("PUT", route + "?ifRevision=" + read, "{'uri':'lb://v3'}").statusCode())
                .isEqualTo(409);
        assertThat(send("DELETE", route + "?ifRevision=" + read, "").statusCode()).isEqualTo(409);
        String rollback = "/gateway/versions/" + read + "?ifRevision=";
        assertThat(send("POST", rollback + read, "").statusCode()).isEqualTo(409);
        assertThat(
                        get("/gateway/versions/" + read + "/diff?from=" + saved)
                                .findValuesAsString("name"))
                .containsExactly("route edited", "route unrelated");
        change("POST", rollback + saved, "");
        assertThat(get(route).get("uri").asString()).isEqualTo("lb://v1");
    }

    @Test
    void viewerSeesNoRecordsAclsOrSecretsOfRoutes() throws Exception {
        change("PUT", "/users/viewer", "{'role':'VIEWER','password':'" + PASSWORD + "'}");
        JsonNode saved =
                change(
                        "PUT",
                        "/gateway/routes/keyed",
                        "{'uri':'lb://a1','filters':['SetRequestHeader=X-Key,hunter2']}");
        assertThat(
                        sendAs(
                                        "viewer",
                                        "GET",
                                        "/gateway/versions/" + saved.get("revision") + "/diff",
                                        "")
                                .body())
                .contains("X-Key")
                .doesNotContain("hunter2");
        for (String path :
                List.of(
                        "/messaging/topics/a1/scan",
                        "/messaging/topics/a1/records",
                        "/messaging/acls",
                        "/gateway/routes/keyed/preview")) {
            assertThat(sendAs("viewer", "POST", path, "{}").statusCode()).as(path).isEqualTo(403);
        }
    }

    @Test
    void recordsOfABoundOperatorAreSubjectToNamespacesAndAcls() throws Exception {
        change(
                "PUT",
                "/users/bound",
                "{'role':'OPERATOR','namespaces':['a1'],'password':'" + PASSWORD + "'}");
        change("PUT", "/messaging/topics/t?namespace=a1", "{}");
        change(
                "POST",
                "/messaging/acls?namespace=a1",
                "{'add':[{'resource':'topic','pattern':'prefixed','name':'t','principal':'User:bound','host':'*','operation':'read','permission':'allow'}]}");
        assertThat(
                        List.of(
                                "t/scan?namespace=a1",
                                "t/records?namespace=a1",
                                "a1/scan?namespace=default"))
                .map(
                        path ->
                                sendAs("bound", "POST", "/messaging/topics/" + path, "{}")
                                        .statusCode())
                .containsExactly(200, 403, 403);
    }

    @Test
    void documentContentsRequireARoleAndANamespace() throws Exception {
        change("PUT", "/users/auditor", "{'role':'VIEWER','password':'" + PASSWORD + "'}");
        change(
                "PUT",
                "/users/editor",
                "{'role':'OPERATOR','namespaces':['a1'],'password':'" + PASSWORD + "'}");
        String path = "/documents/g/secret";
        String version =
                path + "/versions/" + change("PUT", path, "{'content':'hunter2'}").get("revision");
        for (String list : List.of("/documents", path + "/versions")) {
            assertThat(sendAs("auditor", "GET", list, "").body())
                    .contains("secret")
                    .doesNotContain("hunter2", "md5");
        }
        for (String call :
                List.of(
                        "GET " + path,
                        "GET " + version,
                        "GET " + version + "/diff",
                        "GET /document-archive",
                        "POST /document-archive",
                        "POST " + path + "/preview",
                        "PUT " + path,
                        "DELETE " + path,
                        "POST " + version,
                        "DELETE " + path + "/gray/beta",
                        "POST " + path + "/gray/beta/promote",
                        "PUT /document-namespaces/nacos-default",
                        "PUT /document-namespaces/title")) {
            String[] parts = call.split(" ", 2);
            assertThat(List.of("auditor", "editor"))
                    .as(call)
                    .map(
                            user ->
                                    sendAs(user, parts[0], parts[1] + "?namespace=default", "")
                                            .statusCode())
                    .containsOnly(403);
        }
        assertThat(sendAs("editor", "GET", "/document-namespaces", "").body())
                .contains("a1")
                .doesNotContain("a2", "default");
    }

    /// The domains report these stats as maps, so there is no record to compare.
    @Test
    void overviewHasExactlyTheDescribedFields() throws Exception {
        assertHasFields("overview", get("/overview"), document.at("/components/schemas/Overview"));
    }

    private static void assertHasFields(String path, JsonNode value, JsonNode schema) {
        List<String> described = new ArrayList<>(schema.path("properties").propertyNames());
        schema.path("allOf")
                .forEach(
                        part -> described.addAll(resolve(part).path("properties").propertyNames()));
        if (!described.isEmpty()) {
            assertThat(value.propertyNames())
                    .as(path)
                    .containsExactlyInAnyOrderElementsOf(described);
            described.forEach(
                    name ->
                            assertHasFields(
                                    path + "." + name, value.get(name), property(schema, name)));
        }
    }
}
