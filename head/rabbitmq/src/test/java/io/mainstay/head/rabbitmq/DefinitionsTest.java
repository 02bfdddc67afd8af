package io.mainstay.head.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.head.rabbitmq.RabbitFixture.Response;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;

/// `definitions-3.10.json` was written by RabbitMQ 3.10.8, `definitions-4.2.json` by `rabbitmqctl
/// export_definitions` of 4.2.5.
class DefinitionsTest {

    @TempDir Path directory;
    @TempDir Path otherDirectory;
    private RabbitFixture node;

    @BeforeEach
    void open() throws Exception {
        node = new RabbitFixture(directory);
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    @Test
    void importingOwnExportChangesNoUser() throws Exception {
        node.put("/api/users/ann", "{\"password\":\"x\",\"tags\":\"monitoring\"}");
        var before = node.access.users();
        Response written = node.get("/api/definitions");
        assertThat(node.post("/api/definitions", written.http().body()).status()).isEqualTo(204);
        assertThat(node.access.users()).isEqualTo(before);
    }

    @Test
    void realExportIsImportedAndSkippedItemsAreReported() throws Exception {
        Response loaded =
                node.post("/api/definitions", RabbitFixture.resource("definitions-3.10.json"));
        assertThat(loaded.status()).as(loaded.http().body()).isEqualTo(204);
        assertThat(node.get("/api/vhost-limits/orders").json().toString())
                .isEqualTo("[{\"vhost\":\"orders\",\"value\":{\"max-connections\":1000}}]");

        // Users with their passwords and tags.
        assertThat(node.get("/api/whoami").status()).isEqualTo(200);
        assertThat(node.call("mon:mon", "GET", "/api/whoami", null).json().path("tags").toString())
                .isEqualTo("[\"monitoring\",\"ops\"]");
        assertThat(node.call("ann:x", "GET", "/api/whoami", null).status()).isEqualTo(200);
        assertThat(node.call("ann:y", "GET", "/api/whoami", null).status()).isEqualTo(401);
        assertThat(node.get("/api/permissions/orders/shop").json().path("configure").stringValue())
                .isEqualTo("^shop");
        assertThat(node.get("/api/topic-permissions/orders/shop").json().size()).isEqualTo(1);

        // The contents of the virtual host.
        Response orders = node.get("/api/queues/orders/orders");
        assertThat(orders.json().path("type").stringValue()).isEqualTo("quorum");
        assertThat(orders.json().path("operator_policy").stringValue()).isEqualTo("roof");
        assertThat(
                        orders.json()
                                .path("effective_policy_definition")
                                .path("max-length-bytes")
                                .intValue())
                .isEqualTo(1_000_000_000);
        assertThat(node.get("/api/queues/orders/events").json().path("type").stringValue())
                .isEqualTo("stream");
        assertThat(
                        node.get("/api/exchanges/orders/orders.dead")
                                .json()
                                .path("internal")
                                .booleanValue())
                .isTrue();
        assertThat(node.get("/api/bindings/orders").json().size()).isEqualTo(7);
        assertThat(node.get("/api/policies/orders").json().path(0).path("priority").intValue())
                .isEqualTo(1);
        assertThat(node.get("/api/parameters/operator_policy/orders").json().size()).isEqualTo(1);

        // A second import finds that everything exists.
        assertThat(
                        node.post(
                                        "/api/definitions",
                                        RabbitFixture.resource("definitions-3.10.json"))
                                .status())
                .isEqualTo(204);
        assertThat(node.get("/api/bindings/orders").json().size()).isEqualTo(7);
    }

    @Test
    void rabbitMqCtlExportIsImportedCompletely() throws Exception {
        String file = RabbitFixture.resource("definitions-4.2.json");
        Response loaded = node.post("/api/definitions", file);
        assertThat(loaded.status()).as(loaded.http().body()).isEqualTo(200);
        assertThat(loaded.json().path("left_out").toString())
                .isEqualTo(
                        "[\"virtual host safe is not protected from deletion: the feature is not supported\"]");
        // Passwords with all three hash algorithms.
        for (String user : new String[] {"u256", "u512", "umd5"}) {
            assertThat(node.call(user + ":pw", "GET", "/api/whoami", null).status())
                    .as(user)
                    .isEqualTo(200);
        }
        assertThat(node.get("/api/vhost-limits/shop").json().path(0).path("value").toString())
                .isEqualTo("{\"max-connections\":100,\"max-queues\":1000}");
        assertThat(node.get("/api/user-limits/u512").json().path(0).path("value").size())
                .isEqualTo(2);
        JsonNode written = JsonMapper.shared().readTree(file);
        JsonNode here = node.get("/api/definitions").json();
        for (String part :
                new String[] {
                    "permissions",
                    "topic_permissions",
                    "parameters",
                    "policies",
                    "queues",
                    "bindings"
                }) {
            assertThat(here.path(part).valueStream().map(DefinitionsTest::sorted))
                    .as(part)
                    .containsExactlyInAnyOrderElementsOf(
                            written.path(part).valueStream().map(DefinitionsTest::sorted).toList());
        }
    }

    /// Normalizes the key order.
    private static String sorted(JsonNode node) {
        return node.isObject()
                ? node.propertyStream()
                        .map(field -> field.getKey() + "=" + sorted(field.getValue()))
                        .sorted()
                        .toList()
                        .toString()
                : node.toString();
    }

    @Test
    void exportRoundTripsThroughAnotherNode() throws Exception {
        node.post("/api/definitions", RabbitFixture.resource("definitions-3.10.json"));
        // Logging in converts the password to Mainstay's own hash format.
        node.call("mon:mon", "GET", "/api/whoami", null);
        Response exported = node.get("/api/definitions");
        assertThat(exported.status()).isEqualTo(200);
        try (RabbitFixture other = new RabbitFixture(otherDirectory)) {
            Response loaded = other.post("/api/definitions", exported.http().body());
            assertThat(loaded.status()).as(loaded.http().body()).isEqualTo(204);
            Response again = other.get("/api/definitions");
            for (String part :
                    new String[] {
                        "vhosts",
                        "permissions",
                        "topic_permissions",
                        "parameters",
                        "policies",
                        "queues",
                        "exchanges",
                        "bindings"
                    }) {
                assertThat(again.json().path(part)).isEqualTo(exported.json().path(part));
            }
            assertThat(other.call("mon:mon", "GET", "/api/whoami", null).status()).isEqualTo(200);
        }
    }

    @Test
    void oneVirtualHostIsImportedIntoAnother() throws Exception {
        node.put("/api/vhosts/copy", "{}");
        String definitions = RabbitFixture.resource("definitions-vhost-3.10.json");
        assertThat(node.post("/api/definitions/copy", definitions).status()).isEqualTo(204);
        assertThat(node.get("/api/queues/copy").json().size()).isEqualTo(3);
        assertThat(node.get("/api/operator-policies/copy").json().size()).isEqualTo(1);
        Response exported = node.get("/api/definitions/copy");
        assertThat(exported.json().path("queues").size()).isEqualTo(3);
        assertThat(exported.json().path("queues").path(0).has("vhost")).isFalse();
        assertThat(node.post("/api/definitions/none", "{}").status()).isEqualTo(404);
    }

    @Test
    void rejectedItemsAreReportedAndDoNotStopTheImport() throws Exception {
        Response response =
                node.post(
                        "/api/definitions",
                        """
                        {"queues":[{"name":"nv","vhost":"zz"},{"name":"good","vhost":"/"}],
                         "exchanges":[{"name":"odd","vhost":"/","type":"x-random"}],
                         "parameters":[{"component":"shovel","name":"s","vhost":"/","value":{}}]}""");
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.reason())
                .contains("2 of 3", "queue nv in vhost zz", "exchange odd in vhost /", "x-random");
        assertThat(node.get("/api/queues/%2F/good").status()).isEqualTo(200);
    }

    @Test
    void malformedFileChangesNothing() throws Exception {
        Response response =
                node.post(
                        "/api/definitions",
                        "{\"queues\":[{\"name\":\"good\",\"vhost\":\"/\"}],\"bindings\":[{\"vhost\":\"/\"}]}");
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.reason()).isEqualTo("bindings[0]: key_missing: source");
        assertThat(node.get("/api/queues/%2F/good").status()).isEqualTo(404);
    }

    @Test
    void delayedExchangeIsImportedListedAndExported() throws Exception {
        String exchange =
                "{\"exchanges\":[{\"name\":\"later\",\"vhost\":\"/\",\"type\":\"x-delayed-message\",\"durable\":true,\"auto_delete\":false,"
                        + "\"internal\":false,\"arguments\":{\"x-delayed-type\":\"topic\"}}]}";
        assertThat(node.post("/api/definitions", exchange).status()).isEqualTo(204);
        var shown = node.get("/api/exchanges/%2F/later").json();
        assertThat(shown.path("type").stringValue()).isEqualTo("x-delayed-message");
        assertThat(shown.path("messages_delayed").intValue()).isZero();
        assertThat(node.get("/api/queues/%2F").json().size()).as("no queue is shown").isZero();

        String exported = node.get("/api/definitions").http().body();
        assertThat(exported).contains("\"x-delayed-type\":\"topic\"");
        assertThat(node.delete("/api/exchanges/%2F/later").status()).isEqualTo(204);
        assertThat(node.post("/api/definitions", exported).status()).isLessThan(300);
        assertThat(node.get("/api/exchanges/%2F/later").status()).isEqualTo(200);
    }

    /// Depending on its version, RabbitMQ writes the type at the top level, in `metadata`, or both.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"default_queue_type\":\"quorum\"",
                "\"metadata\":{\"description\":\"of the shop\",\"tags\":[\"eu\"],\"default_queue_type\":\"quorum\"}",
                "\"default_queue_type\":\"rabbit_quorum_queue\",\"metadata\":{}"
            })
    void queuesUseTheDefaultTypeOfTheirVirtualHost(String attributes) throws Exception {
        String file =
                """
                {"vhosts":[{"name":"shop","description":"of the shop","tags":["eu"],%s}],
                 "queues":[{"name":"orders","vhost":"shop","durable":true,"arguments":{"x-queue-type":"quorum"}},
                           {"name":"plain","vhost":"shop","durable":true,"type":"classic","arguments":{}},
                           {"name":"open","vhost":"shop","durable":true,"arguments":{}}]}"""
                        .formatted(attributes);
        Response loaded = node.post("/api/definitions", file);
        assertThat(loaded.status()).as(loaded.http().body()).isEqualTo(204);
        assertThat(typeOf("shop/orders")).isEqualTo("quorum");
        assertThat(typeOf("shop/plain")).isEqualTo("classic");
        assertThat(typeOf("shop/open")).isEqualTo("quorum");
        for (String queue : new String[] {"orders", "plain", "open", "new"}) {
            assertThat(node.put("/api/queues/shop/" + queue, "{\"durable\":true}").status())
                    .as(queue)
                    .isLessThan(300);
        }
        assertThat(typeOf("shop/new")).isEqualTo("quorum");
        // An auto-delete queue cannot have the default type.
        node.put("/api/queues/shop/short", "{\"durable\":true,\"auto_delete\":true}");
        assertThat(typeOf("shop/short")).isEqualTo("classic");
        JsonNode vhost = node.get("/api/vhosts/shop").json();
        assertThat(vhost.path("default_queue_type").stringValue()).isEqualTo("quorum");
        assertThat(vhost.path("tags").toString()).isEqualTo("[\"eu\"]");
        assertThat(vhost.path("metadata").path("description").stringValue())
                .isEqualTo("of the shop");
        // Import again, then import the node's own export.
        assertThat(node.post("/api/definitions", file).status()).isEqualTo(204);
        String exported = node.get("/api/definitions").http().body();
        try (RabbitFixture other = new RabbitFixture(otherDirectory)) {
            assertThat(other.post("/api/definitions", exported).status()).isEqualTo(204);
            assertThat(other.get("/api/definitions").json().path("vhosts"))
                    .isEqualTo(node.get("/api/definitions").json().path("vhosts"));
            assertThat(other.get("/api/definitions").json().path("queues"))
                    .isEqualTo(node.get("/api/definitions").json().path("queues"));
        }
    }

    private String typeOf(String queue) throws Exception {
        return node.get("/api/queues/" + queue).json().path("type").stringValue();
    }

    @Test
    void putKeepsOmittedVirtualHostAttributes() throws Exception {
        node.put(
                "/api/vhosts/shop",
                "{\"description\":\"d\",\"tags\":\"a,b\",\"default_queue_type\":\"stream\"}");
        node.put("/api/vhosts/shop", "{\"description\":\"e\"}");
        JsonNode vhost = node.get("/api/vhosts/shop").json();
        assertThat(vhost.path("description").stringValue()).isEqualTo("e");
        assertThat(vhost.path("tags").toString()).isEqualTo("[\"a\",\"b\"]");
        assertThat(vhost.path("default_queue_type").stringValue()).isEqualTo("stream");
        node.put("/api/vhosts/shop", "{\"default_queue_type\":\"undefined\",\"tags\":\"\"}");
        vhost = node.get("/api/vhosts/shop").json();
        assertThat(vhost.path("default_queue_type").stringValue()).isEqualTo("undefined");
        assertThat(vhost.path("tags").toString()).isEqualTo("[]");
        Response wrong = node.put("/api/vhosts/shop", "{\"default_queue_type\":\"fast\"}");
        assertThat(wrong.status()).isEqualTo(400);
        assertThat(wrong.reason()).contains("fast", "quorum");
    }

    @Test
    void unsupportedItemsAreReported() throws Exception {
        Response loaded =
                node.post(
                        "/api/definitions",
                        """
                        {"vhosts":[{"name":"shop","default_queue_type":"fast","tracing":true}],
                         "global_parameters":[{"name":"g","value":1}],
                         "shovels":[{"name":"s"}], "topologies":[]}""");
        assertThat(loaded.status()).isEqualTo(200);
        assertThat(loaded.json().path("left_out").toString())
                .contains("fast", "tracing", "parameter g", "shovels")
                .doesNotContain("topologies");
    }

    /// The API shows RabbitMQ's placeholder `undefined`. An export keeps the real value, because it
    /// is imported again.
    @Test
    void voidArgumentIsRenderedAsInRabbitMq() throws Exception {
        node.put("/api/queues/%2F/q", "{}");
        node.post(
                "/api/bindings/%2F/e/amq.headers/q/q",
                "{\"arguments\":{\"x-match\":\"any\",\"colour\":null}}");
        JsonNode shown = node.get("/api/bindings/%2F/e/amq.headers/q/q").json().path(0);
        assertThat(shown.path("arguments").path("colour").toString()).isEqualTo("\"undefined\"");
        JsonNode exported = node.get("/api/definitions").json().path("bindings").path(0);
        assertThat(exported.path("arguments").path("colour").isNull()).isTrue();
    }
}
