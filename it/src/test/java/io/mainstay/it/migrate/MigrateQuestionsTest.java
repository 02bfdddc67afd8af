package io.mainstay.it.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.ExitCode;
import io.mainstay.server.migrate.plan.MigrationPlan;
import io.mainstay.server.migrate.plan.MigrationPlan.PlannedUser;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
        project.write("redis-cache.conf", "maxmemory 4mb\nmaxmemory-policy allkeys-lru");
        for (String store : List.of("appendonly yes", "maxmemory-policy allkeys-lru")) {
            project.write("redis-store.conf", store);
            assertThat(project.section("questions"))
                    .contains("redis-cache.conf", "redis-store.conf");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "--maxmemory 0",
                "--maxmemory 0mb",
                "--maxmemory 4mb --replicaof primary 6379"
            })
    void policyThatNeverEvictedDoesNotMove(String arguments) throws IOException {
        project.write(
                "compose.yaml",
                "services: {redis: {image: redis, command: '--maxmemory-policy allkeys-lru %s'}}"
                        .formatted(arguments));
        assertThat(project.plan().redisEviction()).isEmpty();
        assertThat(project.section("notMoved")).contains("maxmemory-policy");
    }

    @Test
    void flagsInValkeysVariableMove() throws IOException {
        project.write(
                "compose.yaml",
                "services: {cache: {image: valkey/valkey, environment: {VALKEY_EXTRA_FLAGS: '--requirepass live'}}}");
        assertThat(project.plan().users())
                .extracting(PlannedUser::password)
                .containsExactly("live");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    rabbitmq | RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS | -rabbit auth_backends [rabbit_auth_backend_ldap] | amqp
                    rabbitmq | RABBITMQ_SERVER_START_ARGS | -rabbit default_pass <<"x">> | amqp
                    nacos/nacos-server | JAVA_OPT | -Xmx1g -Dnacos.core.auth.enabled=true | nacos
                    nacos/nacos-server | SPRING_APPLICATION_JSON | {"nacos.core.auth.enabled":true} | nacos
                    zookeeper | ZOO_CFG_EXTRA | sessionRequireClientSASLAuth=true | zookeeper
                    zookeeper | SERVER_JVMFLAGS | -Dzookeeper.superUser=ann |
                    apache/kafka | EXTRA_ARGS | --override log.cleaner.enable=false |
                    apache/rocketmq | JAVA_OPT_EXT | -Drocketmq.acl.plain.file=/a.yml |
                    consul | CONSUL_LOCAL_CONFIG | {"encrypt":"k"} |
                    apache/kafka | KAFKA_OPTS | ${OPTIONS} |
                    """)
    void riskySettingWithinAVariableIsAQuestion(
            String image, String variable, String value, String guardedListener)
            throws IOException {
        project.write(
                "compose.yaml",
                "services: {server: {image: %s, environment: {%s: '%s'}}}"
                        .formatted(image, variable, value));
        assertThat(project.section("questions")).contains(variable);
        MigrationPlan accepted = project.plan("--accept=" + variable);
        if (guardedListener != null) {
            assertThat(accepted.anonymousListeners()).doesNotContainKey(guardedListener);
        }
    }

    @Test
    void everyConfigurationFragmentOfConsulCounts() throws IOException {
        project.write(
                "compose.yaml",
                "services: {consul: {image: consul, command: [agent, -hcl, 'acl { enabled = true }', -hcl, 'ui = true']}}");
        assertThat(project.section("questions")).contains("hcl");
    }

    @Test
    void tuningWithinAVariableIsNoQuestion() throws IOException {
        project.write(
                "compose.yaml",
                """
                services:
                  queues:
                    image: rabbitmq
                    environment: {RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: "+S 2 -rabbit disk_free_limit 1000"}
                  broker:
                    image: apache/rocketmq
                    environment: {JAVA_OPT_EXT: "-Duser.home=/home/user -Xmx1g -XX:+UseCMSCompactAtFullCollection"}
                  nacos:
                    image: nacos/nacos-server
                    environment: {JAVA_OPT: "-Dnacos.core.auth.enabled=false -Dcom.sun.management.jmxremote.authenticate=true"}
                """);
        assertThat(project.plan().anonymousListeners()).containsKeys("amqp", "rocketmq", "nacos");
    }

    @Test
    void argumentsWithoutAValueAreAQuestion() throws IOException {
        project.write(
                "compose.yaml",
                "services: {redis: {image: redis, command: 'redis-server ${FLAGS}'}}");
        assertThat(project.section("questions")).contains("FLAGS");
        assertThat(project.plan("--set=FLAGS=--maxmemory 1kb").redisMaxBytes()).isEqualTo(1024);
    }

    @Test
    void composeFileWithoutServersGivesTheVariablesOfItsApplications() throws IOException {
        project.module("a", "spring.data.redis.host: development");
        project.write(
                "compose.yaml",
                "services: {a: {build: a, environment: {SPRING_DATA_REDIS_HOST: production, SPRING_DATA_REDIS_PASSWORD: live}}}");
        assertThat(project.plan().users())
                .extracting(PlannedUser::password)
                .containsExactly("live");
        assertThat(project.section("addresses"))
                .contains("production")
                .doesNotContain("development");
    }

    @Test
    void onlyServerOfAComposeFileMayHaveAnUnknownImage() throws IOException {
        project.module("a", "spring.kafka.bootstrap-servers: 'kafka:9092'");
        project.write("compose.yaml", "services: {a: {build: a}, kafka: {image: acme/events}}");
        assertThat(project.section("questions")).contains("--service kafka=kafka");

        project.write(
                "compose.yaml",
                """
                services:
                  a: {build: a, environment: {SPRING_KAFKA_BOOTSTRAP_SERVERS: "events:9092"}}
                  events: {image: redpandadata/redpanda, command: "redpanda start --set redpanda.log_retention_ms=-1 --set redpanda.rack=a"}
                """);
        assertThat(project.section("questions")).contains("--service events=kafka");
        assertThat(project.section("questions", "--service=events=kafka"))
                .contains("log_retention_ms");
    }

    @Test
    void unreadComposeFileWithFurtherApplicationsOrServersIsAQuestion() throws IOException {
        project.module("a", "spring.data.redis.host: redis");
        project.write("compose.yaml", "services: {redis: {image: redis}}");
        project.write("a/compose.yaml", "services: {a: {build: .}}");
        project.write("events/compose.yaml", "services: {kafka: {image: apache/kafka}}");
        project.write(
                "spare/compose.yaml", "services: {cache: {image: redis}, db: {image: mysql}}");
        project.write("chart/values.yaml", "services:\n  - name: a\n    image: a\n");
        assertThat(project.section("questions"))
                .contains("a/compose.yaml", "events/compose.yaml")
                .doesNotContain("spare", "chart");
        assertThat(project.section("questions", "--compose=compose.yaml")).isEqualTo("[]");
        assertThat(project.section("questions", "--accept=a/compose.yaml,events/compose.yaml"))
                .isEqualTo("[]");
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
