package io.mainstay.it.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.cli.ExitCode;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.consul.ConsulClient;
import io.mainstay.server.migrate.plan.MigrationPlan;
import io.mainstay.testkit.ReservedPorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.FutureTask;

/// Migrates a project with JHipster's layout, and one that uses etcd.
class MigrateConsulEtcdTest {
    private static final String CENTRAL_FILE = "src/main/docker/central/application.yml";
    private static final String CENTRAL = "spring.data.redis: {host: localhost, port: 6390}\n";

    @TempDir Path directory;

    private ShopProject consulProject() throws IOException {
        ShopProject project = new ShopProject(directory.resolve("store"));
        project.write(
                "src/main/resources/config/bootstrap.yml",
                "spring.cloud.consul: {host: localhost, config: {format: yaml}}");
        project.write(CENTRAL_FILE, "\ufeff" + CENTRAL.replace("\n", "\r\n"));
        project.write(
                "src/main/docker/app.yml",
                """
                services:
                  app: {image: webshop, environment: [SPRING_CLOUD_CONSUL_HOST=registry]}
                  registry: {extends: {file: ./servers.yml, service: consul}}
                  loader: {extends: {file: ./servers.yml, service: loader}}
                  seed: {image: hashicorp/consul, command: kv put a b}
                """);
        project.write(
                "src/main/docker/servers.yml",
                """
                services:
                  consul: {image: hashicorp/consul, ports: ["8500:8500"], command: agent -dev}
                  loader: {image: jhipster/consul-config-loader, volumes: ["./central:/config"]}
                """);
        return project;
    }

    @Test
    void consulIsReplacedWithItsKeys() throws Exception {
        ShopProject project = consulProject();
        project.replace("src/main/docker/servers.yml", "-dev", "-dev -datacenter east");

        MigrationPlan plan = project.plan();

        assertThat(plan.settings())
                .containsAllEntriesOf(
                        Map.of(
                                "consul.enabled",
                                "true",
                                "consul.datacenter",
                                "east",
                                "redis.port",
                                "6390"));
        assertThat(plan.consulKeys()).isEqualTo(Map.of("config/application/data", CENTRAL));
        assertThat(plan.anonymousListeners()).containsKey("consul");
        assertThat(project.migrate().out()).contains("Consul at registry:8500: unchanged");
        assertThat(project.planFile().resolveSibling("compose.mainstay.yaml"))
                .content()
                .contains("127.0.0.1:8500:8500", "\"loader\":\n    depends_on")
                .containsOnlyOnce("replaced-by-mainstay");
    }

    @Test
    void applyOpensTheListenerAndKeepsChangedKeys() throws Exception {
        ShopProject project = consulProject();
        int port = ReservedPorts.reserve();
        HttpRequest read =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://127.0.0.1:"
                                                + port
                                                + "/v1/kv/config/application/data?raw"))
                        .build();
        try (EmbeddedNode node = EmbeddedNode.start(directory, "consul.port=" + port);
                HttpClient http = HttpClient.newHttpClient()) {
            String server = "--server=" + node.httpUrl();
            assertThat(project.migrate(server, "--apply").exitCode()).isZero();

            project.write(CENTRAL_FILE, "a: b");
            assertThat(project.migrate(server, "--apply").exitCode()).isEqualTo(ExitCode.CONFLICT);
            assertThat(http.send(read, HttpResponse.BodyHandlers.ofString()).body())
                    .isEqualTo(CENTRAL);
            project.migrate(server, "--apply", "--overwrite");
            assertThat(http.send(read, HttpResponse.BodyHandlers.ofString()).body())
                    .isEqualTo("a: b");
        }
    }

    @Test
    void consulWithAclsStaysClosed() throws Exception {
        ShopProject project = consulProject();
        assertThat(
                        project.plan("--set", "spring.cloud.consul.config.acl-token=t")
                                .anonymousListeners())
                .doesNotContainKey("consul");
    }

    @Test
    void cyclicExtendsIsRejected() throws Exception {
        ShopProject project = consulProject();
        project.write("src/main/docker/app.yml", "services: {a: {extends: b}, b: {extends: a}}");
        assertThat(project.tryPlan().err()).contains("app.yml", "cycle");
    }

    @Test
    void etcdKeepsItsPortAndLogin() throws Exception {
        ShopProject project = new ShopProject(directory.resolve("locks"));
        project.write(
                "a/src/main/resources/application.yml",
                "etcd: {endpoints: ['http://store:4001'], user: locks, password: a-long-secret}");
        project.write(
                "compose.yaml",
                "services: {store: {image: coreos/etcd, command: 'etcd --listen-client-urls http://0.0.0.0:4001'}}");

        MigrationPlan plan = project.plan();

        assertThat(plan.settings()).isEqualTo(Map.of("etcd.enabled", "true", "etcd.port", "4001"));
        assertThat(plan.users())
                .extracting(MigrationPlan.PlannedUser::name)
                .containsExactly("locks");
        assertThat(plan.anonymousListeners()).isEmpty();
    }

    @Test
    void firstResponseOfANodeWithAPlanHasItsKeys() throws Exception {
        ShopProject project = consulProject();
        project.plan();
        ConsulClient consul = new ConsulClient(ReservedPorts.reserve());
        FutureTask<String> first =
                new FutureTask<>(
                        () ->
                                await().atMost(Duration.ofMinutes(2))
                                        .pollInterval(Duration.ofMillis(10))
                                        .dontCatchUncaughtExceptions()
                                        .ignoreExceptions()
                                        .until(
                                                () ->
                                                        consul.get("kv/config/application/data?raw")
                                                                .body(),
                                                _ -> true));
        Thread.startVirtualThread(first);

        try (var _ =
                EmbeddedNode.start(
                        directory,
                        "migration.plan=" + project.planFile(),
                        "consul.port=" + consul.port())) {
            assertThat(first.get()).isEqualTo(CENTRAL);
        }
    }
}
