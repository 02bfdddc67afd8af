package io.mainstay.it.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import tools.jackson.databind.json.JsonMapper;

import java.time.Duration;
import java.util.Map;

/// Changes documents through a node's admin API. A path is `GROUP/NAME`, or a name in the default group.
record DocumentPublisher(TestNode node) {
    static final JsonMapper JSON = JsonMapper.builder().build();
    static final Duration DEADLINE = Duration.ofMinutes(1);

    void publish(String path, String content) {
        put(path, Map.of("content", content));
    }

    void publishGray(String path, String content, String tag) {
        put(path, Map.of("content", content, "gray", tag, "labels", Map.of("tag", tag)));
    }

    /// Retries during a failover.
    private void put(String path, Map<String, Object> body) {
        Conditions.await(
                "publishing " + path,
                DEADLINE,
                () -> {
                    TestHttp.Response response =
                            TestHttp.call(
                                    "PUT",
                                    url(path) + "?skipCheck=true",
                                    JSON.writeValueAsString(body));
                    assertThat(response.status() / 100).as(response.body()).isIn(2, 5);
                    return response.status() < 300;
                });
    }

    void remove(String path) throws Exception {
        assertThat(TestHttp.call("DELETE", url(path), "").status()).isEqualTo(200);
    }

    /// Waits until a client of this application listens to a document, or until none does.
    void awaitListener(String path, String application, boolean isListening) {
        Conditions.await(
                "the listeners of " + path,
                DEADLINE,
                () ->
                        TestHttp.get(url(path) + "/clients")
                                        .body()
                                        .contains('"' + application + '"')
                                == isListening);
    }

    private String url(String path) {
        return node.httpUrl()
                + "/api/v1/documents/"
                + (path.contains("/") ? "" : "DEFAULT_GROUP/")
                + path;
    }
}
