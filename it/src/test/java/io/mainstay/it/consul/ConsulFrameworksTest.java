package io.mainstay.it.consul;

import static io.mainstay.it.consul.ConsulClient.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.ExamplePaths;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.tools.TestTools;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Runs Spring Cloud Consul, Prometheus and Traefik against a node.
@LongTest
class ConsulFrameworksTest {
    @TempDir Path directory;
    private final int port = ReservedPorts.reserve();
    private EmbeddedNode node;
    private ConsulClient consul;

    @BeforeEach
    void start() {
        node = EmbeddedNode.start(directory, ConsulClient.ENABLED);
        consul = new ConsulClient(node);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private void awaitPage(ConsulTool tool, String path, String expected) {
        await(
                path + " showing " + expected,
                () -> {
                    assertThat(tool.process().isAlive()).as(tool.output()).isTrue();
                    String body = TestHttp.get("http://127.0.0.1:" + port + path).body();
                    if (!body.contains(expected)) {
                        throw new IOException(body + "\n" + tool.output());
                    }
                    return true;
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void springDiscoversAndRefreshes(boolean sendsHeartbeats) throws Exception {
        consul.put("kv/config/application/data", "shop:\n  greeting: shared");
        consul.put("kv/config/store-prod/data", "shop:\n  greeting: first");
        try (ConsulTool spring =
                ConsulTool.start(
                        directory,
                        consul.port(),
                        JavaProcess.sameJava().toString(),
                        NodeProcess.C1_ONLY_FLAG,
                        "-Xmx192m",
                        "-cp",
                        JavaProcess.classpathOf(ExamplePaths.springConsul().toAbsolutePath()),
                        "io.mainstay.peer.consul.StoreApplication",
                        "--server.port=" + port,
                        "--spring.cloud.consul.port=" + consul.port(),
                        "--spring.cloud.consul.discovery.heartbeat.enabled=" + sendsHeartbeats)) {
            awaitPage(spring, "/through-discovery", "first");
            awaitPage(spring, "/management/health", "UP");
            assertThat(
                            consul.get("health/service/store?passing&tag=profile=prod")
                                    .each("/Checks/1/Type"))
                    .containsExactly(sendsHeartbeats ? "ttl" : "http");
            assertThat(TestHttp.get(node.eurekaUrl() + "apps/STORE").body())
                    .contains("\"UP\"", "primary");

            consul.put("kv/config/store-prod/data", "shop:\n  greeting: second");
            awaitPage(spring, "/through-discovery", "second");
            spring.process().destroy();
            await("the deregistration", () -> consul.get("catalog/service/store").json().isEmpty());
        }
    }

    @Test
    void prometheusFollowsTargets() throws Exception {
        Files.writeString(
                directory.resolve("prometheus.yml"),
                "scrape_configs: [{job_name: all, scrape_interval: 1s, consul_sd_configs: [{server: '127.0.0.1:%d', tags: [metrics], refresh_interval: 1s}]}]"
                        .formatted(consul.port()));
        try (CheckTarget target = new CheckTarget();
                ConsulTool prometheus =
                        ConsulTool.start(
                                directory,
                                consul.port(),
                                TestTools.require("prometheus-consul"),
                                "--config.file=prometheus.yml",
                                "--storage.tsdb.path=tsdb",
                                "--web.listen-address=127.0.0.1:" + port)) {
            ConsulClient.awaitHeld(node, 1);
            consul.register("{'Name':'web','Port':%d,'Tags':['metrics']}", target.port());
            awaitPage(prometheus, "/api/v1/query?query=target_up", "127.0.0.1:" + target.port());
            consul.put("agent/service/deregister/web", "");
            awaitPage(prometheus, "/api/v1/targets", "\"activeTargets\":[]");
        }
    }

    @Test
    void traefikRoutesByCatalogAndKeys() throws Exception {
        String address = "127.0.0.1:" + consul.port();
        consul.put("kv/traefik/http/routers/keys/rule", "Path(`/old`)");
        consul.put("kv/traefik/http/routers/keys/service", "web@consulcatalog");
        try (CheckTarget target = new CheckTarget();
                ConsulTool traefik =
                        ConsulTool.start(
                                directory,
                                consul.port(),
                                TestTools.require("traefik"),
                                "--global.checknewversion=false",
                                "--global.sendanonymoususage=false",
                                "--entrypoints.web.address=127.0.0.1:" + port,
                                "--providers.consul.endpoints=" + address,
                                "--providers.consulcatalog.endpoint.address=" + address,
                                "--providers.consulcatalog.watch=true")) {
            awaitPage(traefik, "/web", "404");
            consul.register(
                    "{'Name':'web','Port':%d,'Tags':['traefik.http.routers.web.rule=Path(`/web`)']}",
                    target.port());
            awaitPage(traefik, "/web", CheckTarget.BODY);
            consul.put("kv/traefik/http/routers/keys/rule", "Path(`/new`)");
            awaitPage(traefik, "/new", CheckTarget.BODY);
            consul.put("agent/service/maintenance/web?enable=true", "");
            awaitPage(traefik, "/web", "404");
        }
    }
}
