package io.mainstay.it.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.ExitCode;
import io.mainstay.server.migrate.plan.MigrationPlan;
import io.mainstay.server.migrate.plan.MigrationPlan.PlannedUser;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// A plan that could lose data, or change access, stops at a question that an option answers.
class MigrateQuestionsTest {
    private ShopProject project;

    @BeforeEach
    void createProject(@TempDir Path directory) {
        project = new ShopProject(directory.resolve("shop"));
    }

    @Test
    void separateRedisServersAreKeptOrMergedWithoutEviction() throws IOException {
        project.write(
                "compose.yaml",
                """
                services:
                  pages: {image: redis, command: "--maxmemory 4mb --maxmemory-policy allkeys-lru"}
                  baskets: {image: redis, command: "--requirepass basket-secret"}
                """);
        project.module("catalog", "spring.data.redis.host: pages");
        project.module("checkout", "spring.data.redis: {host: baskets, password: basket-secret}");
        assertThat(project.section("questions")).contains("merge-redis", "baskets, pages");
        assertThat(project.tryPlan().exitCode()).isEqualTo(ExitCode.USAGE);

        MigrationPlan merged = project.plan("--accept=merge-redis");
        assertThat(merged.redisEviction()).isEmpty();
        assertThat(merged.redisMaxBytes()).isZero();

        MigrationPlan cache = project.plan("--keep=baskets");
        assertThat(cache.redisEviction()).isEqualTo("allkeys-lru");
        assertThat(cache.users()).isEmpty();
        assertThat(project.planFile().resolveSibling("compose.mainstay.yaml"))
                .content()
                .doesNotContain("baskets");
    }

    @Test
    void serversOutsideOfComposeAreSeparateToo() throws IOException {
        project.module("a", "spring.rabbitmq.host: one.example");
        project.module("b", "spring.rabbitmq.host: two.example");
        assertThat(project.section("questions")).contains("merge-rabbitmq");
        assertThat(project.section("addresses", "--keep=two.example"))
                .contains("one.example")
                .doesNotContain("two.example");
    }

    @Test
    void filesOfACacheAndAStoreContradictEachOther() throws IOException {
        project.write("redis-cache.conf", "maxmemory-policy allkeys-lru");
        project.write("redis-store.conf", "appendonly yes");
        assertThat(project.section("questions")).contains("redis-cache.conf", "redis-store.conf");
    }

    @Test
    void nodesOfOneClusterAreOneServer() throws IOException {
        project.write(
                "compose.yaml",
                """
                services:
                  primary: {image: redis, ports: ["7001:6379"]}
                  replica: {image: redis, command: "--replicaof primary 6379"}
                  one: {image: apache/kafka, environment: {KAFKA_CONTROLLER_QUORUM_VOTERS: "1@one:1"}}
                  two: {image: apache/kafka, environment: {KAFKA_CONTROLLER_QUORUM_VOTERS: "1@one:1"}}
                """);
        project.module(
                "a", "spring: {data.redis.host: primary, kafka.bootstrap-servers: 'one:9092'}");
        project.module("b", "spring: {data.redis.port: 7001, kafka.bootstrap-servers: 'two:9092'}");
        assertThat(project.section("questions")).isEqualTo("[]");
    }

    @Test
    void retentionMovesAndOtherRiskySettingsAreQuestions() throws IOException {
        project.write(
                "compose.yaml",
                """
                services:
                  kafka:
                    image: confluentinc/cp-kafka
                    environment:
                      KAFKA_LOG_RETENTION_HOURS: 1
                      KAFKA_LOG_RETENTION_MINUTES: 2
                      KAFKA_LOG_CLEANUP_POLICY: compact, delete
                      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: A:PLAINTEXT
                      KAFKA_OFFSETS_RETENTION_MINUTES: 500000
                      KAFKA_DELETE_TOPIC_ENABLE: "false"
                  redis: {image: redis, command: "--rename-command FLUSHALL x --tcp-backlog 9"}
                """);
        String names = "KAFKA_DELETE_TOPIC_ENABLE,KAFKA_OFFSETS_RETENTION_MINUTES,rename-command";
        assertThat(project.section("questions")).contains(names.split(","));
        assertThat(project.plan("--accept=" + names).settings())
                .containsEntry(
                        "kafka.topic-defaults",
                        "cleanup.policy=compact,delete,retention.ms=120000");
    }

    @Test
    void answersThatNameNothingAreRejected() throws IOException {
        project.module("a", "spring.data.redis.host: localhost");
        assertThat(
                        project.section(
                                "questions",
                                "--accept=first",
                                "--keep=second",
                                "--service=third=kafka",
                                "--login=etcd=a:b"))
                .contains("first", "second", "third", "etcd");
        assertThat(project.tryPlan("--login=mysql=a:hidden").err())
                .contains("mysql")
                .doesNotContain("hidden");
    }

    @Test
    void serverInAnUnknownImageIsDeclared() throws IOException {
        project.write(
                "compose.yaml",
                """
                services:
                  events: {image: acme/events, environment: {KAFKA_BROKER_ID: 1, KAFKA_LOG_RETENTION_HOURS: -1}}
                  store: {image: acme/store}
                  ui: {image: acme/kafka-ui, environment: {KAFKA_BROKERS: "events:9092"}}
                """);
        project.module("a", "spring.data.redis.host: store");
        assertThat(project.section("questions"))
                .contains("--service events=kafka", "--service store=redis")
                .doesNotContain("service ui");
        assertThat(project.plan("--service=events=kafka", "--keep=store").settings())
                .containsEntry("kafka.topic-defaults", "retention.ms=-1")
                .doesNotContainKey("redis.enabled");
    }

    @Test
    void applicationInAnUnknownImageIsDeclared() throws IOException {
        project.write(
                "compose.yaml",
                "services: {redis: {image: redis}, web: {image: acme/web, environment: [SPRING_DATA_REDIS_PASSWORD=live]}}");
        project.module("store", "spring.data.redis: {host: redis, password: development}");
        assertThat(project.section("questions")).contains("--service", "web");
        assertThat(project.plan("--service=web=store").users())
                .extracting(PlannedUser::password)
                .containsExactly("live");
    }

    @Test
    void encryptedPasswordIsGivenWithAnOption() throws IOException {
        project.module(
                "a",
                "spring.rabbitmq: {username: ann, password: '{cipher}00', virtual-host: shop}");
        assertThat(project.section("questions")).contains("--login rabbitmq=ann:PASSWORD");
        assertThat(project.plan("--login=rabbitmq=ann:a:b=c").users())
                .containsExactly(
                        new PlannedUser("ann", "a:b=c", false, false, List.of("/", "shop")));
    }

    @Test
    void keyOfConfigServerIsAStep() throws IOException {
        project.module(
                "settings",
                "spring.profiles.active: native\nencrypt.key: k",
                "spring-cloud-config-server");
        project.write("settings/src/main/resources/config/a.yml", "a: 1");
        assertThat(project.section("manualSteps"))
                .contains("spring-config.decrypt-for-anonymous=true");
    }
}
