package io.mainstay.it.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.server.migrate.plan.MigrationPlan;
import io.mainstay.server.migrate.plan.MigrationPlan.PlannedUser;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;

/// A plan serves or names every client, also one that has no address of its server.
class MigrateClientsTest {
    private static final String BUS_AMQP = "spring-cloud-starter-bus-amqp";
    private static final String BUS_DESTINATION = "spring-config.bus-destination";
    private static final String SEATA_IN_NACOS =
            """
            seata:
              tx-service-group: sales
              registry: {type: nacos, nacos: {server-addr: 'localhost:8848', group: TX, namespace: dev}}
              config: {type: nacos, nacos: {server-addr: 'localhost:8848', namespace: dev}}
            """;

    private ShopProject project;

    @BeforeEach
    void createProject(@TempDir Path directory) {
        project = new ShopProject(directory.resolve("shop"));
    }

    private void addConfigServer(String yaml, String library) throws IOException {
        project.module(
                "settings",
                "spring.profiles.active: native\n" + yaml,
                "spring-cloud-config-server",
                library);
        project.write("settings/src/main/resources/config/till.yml", "a: 1");
    }

    @Test
    void nodeRefreshesTheApplicationsOnItsBus() throws IOException {
        addConfigServer("spring.cloud.bus.destination: changes", BUS_AMQP);
        project.module("till", "spring.rabbitmq.host: localhost", BUS_AMQP);
        project.write(
                "compose.yaml", "services: {queues: {image: rabbitmq, ports: ['5672:5672']}}");
        assertThat(project.plan().settings()).containsEntry(BUS_DESTINATION, "changes");

        project.module("till", "spring.application.name: till", "spring-cloud-starter-bus-kafka");
        assertThat(project.plan().settings()).containsEntry(BUS_DESTINATION, "changes");
    }

    @Test
    void busThatTheNodeCannotReachIsAQuestion() throws IOException {
        addConfigServer("", BUS_AMQP);
        assertThat(project.section("questions")).contains("no-bus-refresh");

        project.module("till", "spring.rabbitmq.virtual-host: shop", BUS_AMQP);
        assertThat(project.section("questions")).contains("no-bus-refresh", "till");
        assertThat(project.plan("--accept=no-bus-refresh").settings())
                .doesNotContainKey(BUS_DESTINATION);

        project.module("till", "spring.rabbitmq.host: queues", BUS_AMQP);
        assertThat(project.section("questions", "--keep=queues")).contains("no-bus-refresh");

        project.module(
                "till", "rocketmq.name-server: localhost", "spring-cloud-starter-bus-rocketmq");
        assertThat(project.section("questions")).contains("no-bus-refresh");
    }

    @Test
    void configServerIsRegisteredForTheClientsThatDiscoverIt() throws IOException {
        addConfigServer("", "spring-cloud-starter-netflix-eureka-client");
        project.module(
                "till", "spring.cloud.config.discovery: {enabled: true, service-id: settings}");
        assertThat(project.plan().settings()).containsEntry("spring-config.service", "settings");
        assertThat(project.tryPlan().out()).contains("-X spring-config.advertised-host=127.0.0.1");
        assertThat(project.section("addresses")).doesNotContain("localhost:8888");

        project.write(
                "compose.yaml", "services: {settings: {build: settings}, till: {build: till}}");
        assertThat(project.override())
                .contains("MAINSTAY_SPRING_CONFIG_ADVERTISED_HOST: \"mainstay\"");
    }

    @Test
    void seataIsRegisteredAndAdmitsItsClients() throws IOException {
        project.module("till", SEATA_IN_NACOS);
        project.write(
                "compose.yaml",
                "services: {tx: {image: apache/seata-server, environment: {STORE_DB_PASSWORD: x}}}");
        assertThat(project.section("manualSteps"))
                .contains("dev/SEATA_GROUP/seata.properties", "service.vgroupMapping.sales");

        project.write("seata/service.vgroupMapping.sales", "west");
        assertThat(project.plan().settings()).containsEntry("seata.registry.cluster", "west");

        project.write("seata/seata.properties", "service.vgroupMapping.sales=east");
        assertThat(project.plan().settings())
                .containsEntry("seata.registry.types", "nacos")
                .containsEntry("seata.registry.cluster", "east")
                .containsEntry("seata.registry.nacos-service", "TX@@seata-server")
                .containsEntry("seata.registry.nacos-namespace", "dev");
        assertThat(project.plan().anonymousListeners()).containsKey("seata");
        assertThat(project.override())
                .contains("MAINSTAY_SEATA_ADVERTISED_HOST: \"127.0.0.1\"", "127.0.0.1:8091:8091");
        assertThat(project.plan("--keep=tx").settings()).doesNotContainKey("seata.registry.types");
    }

    @Test
    void seatasOwnFilesAreAQuestion() throws IOException {
        project.module("till", "spring.application.name: till");
        project.write("till/src/main/resources/registry.conf", "registry { type = nacos }");
        assertThat(project.section("questions")).contains("seata-registry-conf");
    }

    @Test
    void starterWithoutSettingsIsNamedBesideConfiguredClients() throws IOException {
        project.module("till", "spring.rabbitmq: {username: ann, password: secret}");
        project.module("mailer", "spring.application.name: mailer", "spring-boot-starter-amqp");
        assertThat(project.section("manualSteps")).contains("mailer");
    }

    @Test
    void configStarterAloneLoadsTheDocuments() throws IOException {
        addConfigServer("", "spring-boot-starter-actuator");
        project.write(
                "settings/src/main/resources/config/till.yml",
                "spring.data.redis.password: served");
        project.module("till", "spring.application.name: till", "spring-cloud-starter-config");
        assertThat(project.plan().users())
                .extracting(PlannedUser::password)
                .containsExactly("served");
    }

    @Test
    void libraryOfAServerDoesNotRetireAnApplication() throws IOException {
        project.module(
                "till",
                "server.port: 7000\neureka.client.fetch-registry: true",
                "spring-cloud-starter-netflix-eureka-server");
        project.write(
                "till/src/main/java/Main.java",
                "// @EnableEurekaServer\n@SpringBootApplication class Main {}");
        assertThat(project.plan().settings()).containsEntry("eureka.port", "8761");

        project.write(
                "till/src/main/java/Main.java",
                "@EnableEurekaServer\n@SpringBootApplication class Main {}");
        assertThat(project.plan().settings()).containsEntry("eureka.port", "7000");
    }

    @Test
    void brokersOfProducersAreListedBesideTheCommonOnes() throws IOException {
        project.module(
                "till",
                "spring.kafka: {bootstrap-servers: 'one:9092', producer.bootstrap-servers: 'two:9092'}");
        assertThat(project.section("addresses")).contains("one:9092", "two:9092");
    }

    @Test
    void containerIsNotToldThatLocalhostWorks() throws IOException {
        project.module("till", "spring.data.redis.host: localhost");
        project.write("compose.yaml", "services: {redis: {image: redis}, till: {build: till}}");
        assertThat(project.section("addresses"))
                .contains("mainstay:6379")
                .doesNotContain("unchanged");
    }

    @Test
    void otherUsersOfAReplacedServiceAndProfilesAreNamed() throws IOException {
        project.write(
                "compose.yaml",
                """
                services:
                  nacos: {image: nacos/nacos-server}
                  seeder: {image: curl, command: "sh seed.sh http://nacos:8848"}
                  database: {image: mysql, profiles: [storage]}
                """);
        assertThat(project.section("manualSteps"))
                .contains("seeder", "storage")
                .doesNotContain("database");
    }

    @Test
    void unusedListenerLeavesItsPortToAReplacedServer() throws IOException {
        addConfigServer("server.port: 8091", "spring-boot-starter-actuator");
        MigrationPlan plan = project.plan();
        assertThat(plan.settings())
                .containsEntry("spring-config.port", "8091")
                .containsEntry("seata.port", "8092");
    }

    @Test
    void librariesOfAParentBesideTheModuleCount() throws IOException {
        project.module("edge", "spring.cloud.gateway.routes: [{id: all, uri: 'lb://till'}]");
        assertThat(project.plan().routes()).hasSize(1);

        project.write(
                "edge/pom.xml",
                "<project><parent><artifactId>base</artifactId></parent></project>");
        project.write(
                "base/pom.xml",
                "<project><artifactId>base</artifactId><dependencies><dependency><artifactId>spring-boot-starter-security</artifactId></dependency></dependencies></project>");
        assertThat(project.section("stays")).contains("spring-boot-starter-security");
    }

    @Test
    void fileInTheProjectsDirectoryIsNamed() throws IOException {
        project.module("till", "spring.data.redis.password: own");
        project.write("application.yml", "spring.data.redis.password: shared");
        assertThat(project.section("manualSteps")).contains("--exclude", "application.yml");
        assertThat(project.plan("--exclude=application.yml").users())
                .extracting(PlannedUser::password)
                .containsExactly("own");
    }

    @Test
    void copyOfAGitRepositoryIsSaidToEndItsMirror() throws IOException {
        project.module(
                "settings",
                "spring.cloud.config.server.git.uri: https://git.example/settings",
                "spring-cloud-config-server");
        project.write("clone/till.yml", "a: 1");
        assertThat(project.section("notMoved", "--documents=clone")).contains("commits");
    }
}
