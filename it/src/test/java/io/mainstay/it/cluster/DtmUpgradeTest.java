package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.upgrade.Release;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.network.TestHost;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Sends dtm's requests to an upgraded node beside two nodes of 0.2.0.
@EnabledIfSystemProperty(named = "mainstay.long", matches = "true")
class DtmUpgradeTest {

    private static final String DELAY = "{\\\"delay\\\":3600}";

    @TempDir Path directory;

    @Test
    void aDelayThatFormatLevel4CannotStoreIsRejected() throws Exception {
        String released = Release.V0_2_0.classpath();
        List<TestHost> hosts = List.of(TestHost.local(), TestHost.local(), TestHost.local());
        try (TestCluster<NodeProcess> cluster =
                TestCluster.threeVoters(
                        released, directory.resolve("cluster"), hosts, "cluster.replicas=true")) {
            NodeProcess node = cluster.nodes().getFirst();
            assertThat(node.terminate()).isTrue();
            node.restart(JavaProcess.sameClasspath());
            cluster.awaitVoters();

            assertThat(send(node, "prepare", "late", "")).startsWith("200");
            assertThat(send(node, "submit", "late", DELAY)).startsWith("400").contains("delay");

            assertThat(send(node, "prepare", "early", DELAY)).startsWith("200");
            assertThat(send(node, "submit", "early", DELAY)).startsWith("200");
            assertThat(send(node, "submit", "unprepared", DELAY)).startsWith("200");
        }
    }

    /// Returns the status and body of the first response other than 503, waiting up to a minute.
    private static String send(NodeProcess node, String call, String gid, String customData)
            throws Exception {
        String api = "http://127.0.0.1:" + node.dtmPort() + "/api/";
        String message =
                """
                {"gid":"%s","trans_type":"msg","custom_data":"%s","timeout_to_fail":3600,
                 "query_prepared":"%sping","steps":[{"action":"%sping"}],"payloads":["{}"]}
                """
                        .formatted(gid, customData, api, api);
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(api + "dtmsvr/" + call))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(message))
                        .build();
        long deadlineNanos = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpResponse<String> response;
            do {
                response = http.send(request, HttpResponse.BodyHandlers.ofString());
            } while (response.statusCode() == 503 && System.nanoTime() - deadlineNanos < 0);
            return response.statusCode() + " " + response.body();
        }
    }
}
