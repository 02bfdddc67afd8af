package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Tests that jobs call services on schedule, including runs that fell due while no node was up.
@LongTest
@Tag("transactions")
class JobsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path directory;

    @Test
    void aJobIsCalledOnceThoughTheNodeWasKilledBefore() throws Exception {
        List<String> heard = new CopyOnWriteArrayList<>();
        HttpServer service =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext(
                "/",
                exchange -> {
                    heard.add(
                            new String(
                                    exchange.getRequestBody().readAllBytes(),
                                    StandardCharsets.UTF_8));
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                });
        service.start();
        try (NodeProcess node = NodeProcess.start(directory)) {
            String target = "http://127.0.0.1:" + service.getAddress().getPort() + "/open";
            String wish =
                    "{\"schedule\":\"%s\",\"target\":\"%s\",\"payload\":\"{\\\"shop\\\":7}\"}";
            String jobs = node.httpUrl() + "/api/v1/jobs/";
            Instant time = Instant.now().plusSeconds(3);
            assertThat(
                            TestHttp.call("PUT", jobs + "opening", wish.formatted(time, target))
                                    .status())
                    .isEqualTo(200);
            assertThat(TestHttp.call("PUT", jobs + "yearly", wish.formatted("0 0 1 1 *", target)))
                    .extracting(response -> response.status())
                    .isEqualTo(200);
            assertThat(TestHttp.call("PUT", jobs + "bad", wish.formatted("soon", target)).body())
                    .contains("'soon'");
            Conditions.await(
                    "the audited outcome",
                    TIMEOUT,
                    () -> node.process().log().contains("job bad by anonymous: Refused"));

            node.kill();
            node.restart();

            Conditions.await("the call of the job", TIMEOUT, () -> !heard.isEmpty());
            Conditions.await(
                    "that it is over",
                    TIMEOUT,
                    () ->
                            TestHttp.get(node.httpUrl() + "/api/v1/jobs")
                                    .body()
                                    .contains("job-opening"));
            assertThat(heard).containsExactly("{\"shop\":7}");
            assertThat(TestHttp.call("DELETE", node.httpUrl() + "/api/v1/jobs/yearly", "").status())
                    .isEqualTo(200);
        } finally {
            service.stop(0);
        }
    }
}
