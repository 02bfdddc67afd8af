package io.mainstay.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Properties;

/// Connects to a node with the data of [ReleasedData] as its administrator.
///
/// @param facts values that the writing release generated, such as tokens; stored beside the data
record NodeClients(NodeProcess node, Properties facts) {

    static final Duration DEADLINE = Duration.ofSeconds(90);
    static final String USER = "root";
    static final String PASSWORD = "password-of-the-test";
    static final String WRITTEN_MS = "written-ms";

    /// The fact that is set when the data came from a backup.
    static final String RESTORED = "restored";

    static String basic(String user) {
        byte[] pair = (user + ":" + PASSWORD).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(pair);
    }

    /// Calls the admin API and expects success. Single quotes in the body are replaced by double
    /// quotes.
    JsonNode api(String method, String path, String body) throws Exception {
        return call(method, node.httpUrl() + "/api/v1/" + path, body);
    }

    JsonNode get(String path) throws Exception {
        return api("GET", path, "");
    }

    JsonNode dtm(String path, String body) throws Exception {
        String url = "http://127.0.0.1:" + node.dtmPort() + "/api/dtmsvr/" + path;
        return call(body.isEmpty() ? "GET" : "POST", url, body);
    }

    JsonNode call(String method, String url, String body) throws Exception {
        TestHttp.Response response = send(method, url, body, basic(USER));
        assertThat(response.status())
                .as("%s %s: %s", method, url, response.body())
                .isBetween(200, 299);
        return JsonMapper.shared().readTree(response.body());
    }

    static TestHttp.Response send(String method, String url, String body, String authorization)
            throws Exception {
        return TestHttp.call(
                method,
                url,
                body.replace('\'', '"'),
                "application/json",
                "Authorization",
                authorization);
    }

    Connection amqp() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(node.address());
        factory.setPort(node.amqpPort());
        factory.setUsername(USER);
        factory.setPassword(PASSWORD);
        factory.setHandshakeTimeout((int) DEADLINE.toMillis());
        factory.setAutomaticRecoveryEnabled(false);
        return factory.newConnection();
    }

    /// Whether state that a node keeps for `retention` at most must still be there.
    boolean isWithin(Duration retention) {
        long ageMs = System.currentTimeMillis() - Long.parseLong(facts.getProperty(WRITTEN_MS));
        return ageMs < retention.minusDays(1).toMillis();
    }
}
