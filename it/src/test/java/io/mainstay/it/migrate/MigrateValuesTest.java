package io.mainstay.it.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.server.migrate.plan.MigrationPlan.PlannedUser;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;

/// A plan has the password that the application sends. The long differential tests cover the precedence
/// of files and variables in depth.
class MigrateValuesTest {
    private static final String RESOURCES = "app/src/main/resources/";
    private static final String KEY = "spring.data.redis.password";

    private ShopProject project;

    @BeforeEach
    void createProject(@TempDir Path directory) throws IOException {
        project = new ShopProject(directory.resolve("shop"));
        project.module("app", KEY + ": ${PASSWORD:development}");
    }

    private void service(String attributes) throws IOException {
        project.write(
                "compose.yaml",
                "services: {redis: {image: redis}, app: {build: app, " + attributes + "}}");
    }

    private String password(String... options) throws IOException {
        return project.plan(options).users().stream()
                .map(PlannedUser::password)
                .findFirst()
                .orElse("");
    }

    @Test
    void profilesOverrideImportsInTheOrderOfTheirGroups() throws IOException {
        project.module(
                "app",
                "spring: {profiles: {active: 'base,prod', group.base: cache}, config.import: 'classpath:redis.yml'}");
        project.write(RESOURCES + "redis.yml", KEY + ": imported");
        project.write(RESOURCES + "application-cache.yml", KEY + ": cache");
        project.write(RESOURCES + "application-prod.yml", KEY + ": prod");
        assertThat(password()).isEqualTo("prod");
        project.write(RESOURCES + "redis-prod.yml", KEY + ": variant");
        assertThat(password()).isEqualTo("variant");
    }

    @Test
    void profileOfOlderVersionsIncludesAnother() throws IOException {
        project.write(RESOURCES + "application-prod.yml", "spring.profiles.include: redis");
        project.write(RESOURCES + "application-redis.yml", KEY + ": included");
        assertThat(password("--profile=prod")).isEqualTo("included");
    }

    @Test
    void jsonAndEmptyVariablesOverrideFiles() throws IOException {
        service(
                "environment: {SPRING_APPLICATION_JSON: '{\"spring.data\": {\"redis.password\": \"json\"}}'}");
        assertThat(password()).isEqualTo("json");
        service("environment: {PASSWORD: ''}");
        assertThat(password()).isEmpty();
        assertThat(password("--set=SPRING_APPLICATION_JSON={\"" + KEY + "\": \"given\"}"))
                .isEqualTo("given");
    }

    @Test
    void variableOfTheShellIsAQuestionDespiteADefault() throws IOException {
        for (String environment :
                new String[] {"[PASSWORD]", "{PASSWORD: '${PASSWORD}'}", "{PASSWORD: null}"}) {
            service("environment: " + environment);
            assertThat(project.section("questions")).as(environment).contains("--set PASSWORD=");
            assertThat(password("--set=PASSWORD=given")).isEqualTo("given");
        }
    }

    @Test
    void envFileHasEscapesAndSeveralLines() throws IOException {
        service("env_file: app.env");
        assertThat(project.section("questions")).contains("app.env");
        project.write("app.env", "KEY=\"a\nb==\n\"\nPASSWORD=\"a\\$b\" # note");
        assertThat(password()).isEqualTo("a$b");
    }

    @Test
    void dockerfileSelectsTheProfileAndAMountedFileOverridesIt() throws IOException {
        project.write(RESOURCES + "application-docker.yml", KEY + ": docker");
        project.write(
                "app/Dockerfile",
                """
                FROM maven AS build
                ENV SPRING_DATA_REDIS_PASSWORD=build
                FROM temurin
                ARG PROFILE=docker
                ENV A=1 \\
                    P=${PROFILE}
                WORKDIR /srv
                ENTRYPOINT java -Dspring.profiles.active=$P -jar app.jar
                """);
        service("volumes: ['./live:/srv/config']");
        assertThat(password()).isEqualTo("docker");
        project.write("live/application.yml", KEY + ": mounted");
        assertThat(password()).isEqualTo("mounted");
    }

    @Test
    void documentOverridesVariablesOnlyWithBootstrap() throws IOException {
        project.write("DEFAULT_GROUP/app.yaml", KEY + ": document");
        service("environment: [SPRING_DATA_REDIS_PASSWORD=variable]");
        project.module("app", "spring.cloud.nacos.config.file-extension: yaml");
        assertThat(password()).isEqualTo("document");

        project.module("app", "spring.config.import: nacos:app.yaml");
        assertThat(password()).isEqualTo("variable");
        service("environment: [SPRING_PROFILES_ACTIVE=prod]");
        assertThat(password()).isEqualTo("document");
        project.write(RESOURCES + "application-prod.yml", KEY + ": prod");
        assertThat(password()).isEqualTo("prod");
    }

    @Test
    void composeFileOfAnyNameIsFound() throws IOException {
        project.write(
                "deploy/infra.yml",
                "services:\n  cache:\n    image: redis\n    command: ['--requirepass live']");
        project.write(
                "deploy/apps.yml",
                "services:\n  app:\n    build: ../app\n    environment: [PASSWORD=live]");
        assertThat(password()).isEqualTo("live");
        assertThat(project.section("moves")).contains("requirepass").doesNotContain("live");
    }

    @Test
    void seataHasANacosLoginOfItsOwn() throws IOException {
        project.module(
                "app",
                "seata.registry: {type: nacos, nacos: {server-addr: 'nacos:8848', username: tx, password: own}}");
        assertThat(password()).isEqualTo("own");
    }

    @Test
    void containerUsesTheConfigServerThatItCanReach() throws IOException {
        service("environment: {}");
        project.module("settings", "spring.profiles.active: native", "spring-cloud-config-server");
        project.write("settings/src/main/resources/app.yml", "a: 1");
        project.module(
                "app",
                "spring.config.import: ['optional:configserver:http://a:live@settings:8888', 'optional:configserver:http://b:dev@localhost:8888']");
        assertThat(project.plan().users())
                .extracting(PlannedUser::password)
                .containsExactly("live");
        assertThat(project.plan().documents())
                .extracting(each -> each.key().name())
                .containsExactly("app.yml");
    }

    @Test
    void kafkaAddressBelowAnOwnPrefixReplacesTheDefault() throws IOException {
        project.module("app", "events.bootstrap-servers: broker:9192", "spring-kafka");
        assertThat(project.section("addresses"))
                .contains("broker:9192")
                .doesNotContain("localhost");
    }

    @Test
    void configServerFindsItsDocumentsInAMount() throws IOException {
        project.module(
                "settings",
                "spring: {profiles.active: native, cloud.config.server.native.search-locations: 'file:/repo'}",
                "spring-cloud-config-server");
        project.write(
                "compose.yaml",
                "services: {settings: {build: settings, volumes: ['./shared:/repo']}}");
        project.write("shared/app.yml", KEY + ": mounted");
        project.module("app", "spring.config.import: 'configserver:http://localhost:8888'");
        assertThat(password()).isEqualTo("mounted");
    }
}
