package io.mainstay.it.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.server.migrate.planner.ComposeOverride;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;

/// The ports and routes of a plan work together with the applications that stay.
class MigrateAddressesTest {
    private static final String EUREKA_CLIENT = "spring-cloud-starter-netflix-eureka-client";
    private static final String ROUTE =
            "spring.cloud.gateway.routes: [{id: directory, uri: '%s'}]\n";

    private ShopProject project;

    @BeforeEach
    void createProject(@TempDir Path directory) throws IOException {
        project = new ShopProject(directory.resolve("shop"));
        project.module(
                "registry", "server.port: 8762", "spring-cloud-starter-netflix-eureka-server");
    }

    @Test
    void startCommandAvoidsThePortsOfApplications() throws IOException {
        project.module("members", "server.port: 8700\nmanagement.server.port: 9848");
        project.module("billing", "server.port: 8091");
        assertThat(project.tryPlan().out().lines().filter(line -> line.contains("mainstay start")))
                .singleElement()
                .asString()
                .endsWith("-X http.port=8703 -X nacos.port=8849 -X seata.port=8092");
    }

    @Test
    void overrideServesTheApplicationsOnTheHost() throws IOException {
        project.write(
                "compose.yaml",
                """
                services:
                  kafka:
                    image: apache/kafka
                    ports: ["9092:9092", "9101:9101"]
                    environment: {KAFKA_ADVERTISED_LISTENERS: "IN://kafka:29092,OUT://localhost:9092"}
                """);
        project.module("till", "spring.kafka.bootstrap-servers: localhost:9092");
        project.plan();
        assertThat(project.planFile().resolveSibling(ComposeOverride.NAME))
                .content()
                .contains(
                        "127.0.0.1:8762:8762",
                        "127.0.0.1:9092:39092",
                        "P29092://mainstay:29092,P39092://127.0.0.1:9092")
                .doesNotContain(":9101");
    }

    @Test
    void routeToAReplacedServerBlocksTheGateway() throws IOException {
        for (String target : new String[] {"http://localhost:8762", "lb://REGISTRY"}) {
            project.module("edge", ROUTE.formatted(target));
            assertThat(project.plan().routes()).as(target).isEmpty();
            assertThat(project.section("stays")).contains("directory");
        }
    }

    @Test
    void callersOfTheOldGatewayAreNamed() throws IOException {
        project.module("edge", ROUTE.formatted("lb://stock") + "server.port: 7300", EUREKA_CLIENT);
        project.module(
                "till",
                "stock-url: http://localhost:7300/stock\nother-url: http://localhost:73001");
        assertThat(project.section("manualSteps"))
                .contains("gateway.port=7300", "stock-url of till")
                .doesNotContain("other-url");
    }
}
