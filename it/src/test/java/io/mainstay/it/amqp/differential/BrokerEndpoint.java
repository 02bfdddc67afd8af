package io.mainstay.it.amqp.differential;

import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.testkit.TestHttp;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// A broker that scripts run against.
///
/// @param factory creates connections to the broker
/// @param api the URL of its management API; empty if it has none
record BrokerEndpoint(ConnectionFactory factory, String api) {

    private static final String GUEST =
            Base64.getEncoder().encodeToString("guest:guest".getBytes(StandardCharsets.UTF_8));

    static BrokerEndpoint on(int port, String api) {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHandshakeTimeout(60_000);
        factory.setHost("127.0.0.1");
        factory.setPort(port);
        factory.setAutomaticRecoveryEnabled(false);
        return new BrokerEndpoint(factory, api);
    }

    /// @param path the path after `/api/`
    /// @return the HTTP status
    int call(String method, String path, String json) throws IOException, InterruptedException {
        return TestHttp.call(
                        method,
                        api + path,
                        json,
                        "application/json",
                        "Authorization",
                        "Basic " + GUEST)
                .status();
    }
}
