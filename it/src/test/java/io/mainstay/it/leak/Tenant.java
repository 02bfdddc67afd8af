package io.mainstay.it.leak;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

/// A user with its home namespace and virtual host, and its logins to a node.
///
/// @param ports those that the node does not report
record Tenant(TestNode node, Map<String, Integer> ports, String user, String namespace) {

    static final String ROOT = "root";
    static final String PASSWORD = "the same password";
    private static final JsonMapper JSON = new JsonMapper();

    Tenant as(String otherUser, String home) {
        return new Tenant(node, ports, otherUser, home);
    }

    String vhost() {
        return namespace.equals("default") ? "/" : namespace;
    }

    String address(String listener) {
        return "127.0.0.1:" + ports.getOrDefault(listener, node.port(listener));
    }

    /// Sends a request such as `GET /v1/kv/a`, which must succeed.
    ///
    /// @param json with `'` for `"`
    String http(String listener, String request, String json) throws Exception {
        String[] parts = request.split(" ", 2);
        TestHttp.Response response =
                TestHttp.call(
                        parts[0],
                        "http://" + address(listener) + parts[1],
                        json.replace('\'', '"'),
                        "application/json",
                        "Authorization",
                        "Basic " + base64(user + ":" + PASSWORD));
        assertThat(response.status()).as("%s: %s", request, response.body()).isBetween(200, 204);
        return response.body();
    }

    JsonNode json(String listener, String request, String json) throws Exception {
        return JSON.readTree(http(listener, request, json));
    }

    /// Calls the admin API as [#ROOT].
    JsonNode admin(String request, String json) throws Exception {
        return as(ROOT, "default").json("http", request.replaceFirst(" ", " /api/v1/"), json);
    }

    /// Like [#admin], for a resource of this tenant's namespace.
    JsonNode inNamespace(String request, String json) throws Exception {
        return admin(withQuery(request, "namespace=" + namespace), json);
    }

    /// Like [#admin], for a resource of this tenant's virtual host.
    JsonNode inVhost(String request, String json) throws Exception {
        return admin(withQuery(request, "vhost=" + vhost().replace("/", "%2F")), json);
    }

    private static String withQuery(String request, String parameter) {
        return request + (request.contains("?") ? "&" : "?") + parameter;
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    Connection amqp() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        factory.setAutomaticRecoveryEnabled(false);
        factory.setUsername(user);
        factory.setPassword(PASSWORD);
        factory.setVirtualHost(vhost());
        return factory.newConnection();
    }

    /// @param more alternating keys and values
    Map<String, Object> kafka(String clientId, String... more) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", address("kafka"));
        settings.put("client.id", clientId);
        settings.put("security.protocol", "SASL_PLAINTEXT");
        settings.put("sasl.mechanism", "PLAIN");
        settings.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, PASSWORD));
        settings.put("metric.reporters", "");
        settings.put("retry.backoff.ms", "5");
        for (int i = 0; i < more.length; i += 2) {
            settings.put(more[i], more[i + 1]);
        }
        return settings;
    }
}
