package io.mainstay.it.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.config.ResolvedConfig;
import io.mainstay.server.migrate.plan.MigrationPlan;
import io.mainstay.server.migrate.plan.MigrationPlan.PlannedUser;
import io.mainstay.server.migrate.plan.PlanFile;
import io.mainstay.server.migrate.planner.ComposeOverride;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;

/// Checks the plans of `mainstay migrate`, without a node.
class MigratePlanTest {
    private static final String ORDERS = "orders/src/main/resources/application.yml";
    private static final String EDGE = "edge/src/main/resources/application.yml";

    private ShopProject shop;

    @BeforeEach
    void copyProject(@TempDir Path directory) throws IOException {
        shop = ShopProject.copyTo(directory);
    }

    @Test
    void planHasTheSystemAndLeavesTheProjectUnchanged() throws IOException {
        Map<String, String> before = shop.contents();
        MigrationPlan plan = shop.plan();

        assertThat(documents(plan))
                .containsExactly(
                        "shop/SHOP/motto.txt",
                        "shop/SHOP/orders-dev.yaml",
                        "shop/SHOP/orders-prod.yaml",
                        "shop/SHOP/shared.yaml");
        assertThat(plan.documents().getFirst().content())
                .isEqualTo("It's \"订单\"; it's C:\\users\\d+ 100%\r\n-- end");
        assertThat(plan.users())
                .containsExactly(
                        new PlannedUser("default", "123456", true, false, List.of()),
                        new PlannedUser(
                                "orders", "orders-queue-secret", false, false, List.of("/shop")));
        assertThat(plan.anonymousListeners())
                .isEqualTo(Map.of("nacos", "shop", "rocketmq", "default"));
        assertThat(plan.settings())
                .containsEntry("rocketmq.delay-levels", "1s 5s 1m")
                .containsEntry("rocketmq.create-topics", "false");
        assertThat(plan.redisMaxBytes()).isEqualTo(8 << 20);
        assertThat(plan.routes().getFirst().ids()).containsExactly("orders");
        assertThat(section("notMoved")).contains("tcp-backlog", "brokerName", "MODE", "users");
        assertThat(shop.migrate().out()).doesNotContain("123456", "orders-queue-secret");
        assertThat(shop.migrate("--profile=prod").out()).contains("mq.example.org:5672");
        assertThat(
                        shop.migrate(
                                        "--allow-weak-passwords",
                                        "--out=" + shop.root().resolve("plan"))
                                .exitCode())
                .isEqualTo(ExitCode.USAGE);
        assertThat(shop.contents()).isEqualTo(before);
    }

    @Test
    void overrideTakesOverHostNamesPortsAndDependents() throws IOException {
        shop.plan();
        String yaml = Files.readString(shop.planFile().resolveSibling(ComposeOverride.NAME));
        Object services =
                CliJson.member(
                        new Load(LoadSettings.builder().build())
                                .loadFromString(yaml.replace("!override", "")),
                        "services");

        assertThat(CliJson.at(services, "mainstay.networks.default.aliases"))
                .isEqualTo(
                        List.of("broker", "cache", "rabbit", "rabbitmq", "registry", "shop-nacos"));
        assertThat(yaml).contains("127.0.0.1:16379:6379", "127.0.0.1:9848:9848");
        assertThat(CliJson.at(services, "cache.profiles")).isNotNull();
        assertThat(CliJson.at(services, "orders.links")).isEqualTo(List.of("mysql:db"));
        assertThat(CliJson.at(services, "orders.depends_on"))
                .isEqualTo(
                        Map.of(
                                "mainstay",
                                Map.of("condition", "service_healthy"),
                                "mysql",
                                Map.of("condition", "service_started")));
        assertThat(
                        PosixFilePermissions.toString(
                                Files.getPosixFilePermissions(shop.planFile().getParent())))
                .isEqualTo("rwx------");
    }

    @Test
    void filesAsEditorsSaveThemGiveTheSamePlan() throws IOException {
        MigrationPlan expected = shop.plan();
        shop.replace("conf/redis.conf", "maxmemory 8mb", "\n\n  MaxMemory\t8MB  ");
        shop.replace(
                "sql/nacos.sql", "INSERT INTO `config_info`", "\ninsert  into nacos.CONFIG_INFO");
        Map<String, String> contents = shop.contents();
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            for (Map.Entry<String, String> file : contents.entrySet()) {
                Files.writeString(
                        shop.root().resolve(file.getKey()),
                        "\uFEFF" + file.getValue().replace("\n", "\r\n"),
                        charset);
            }
            assertThat(shop.plan()).isEqualTo(expected);
        }
    }

    @Test
    void filterInAnotherModuleHoldsRoutesBack() throws IOException {
        shop.write("common/pom.xml", "<project><artifactId>shop-common</artifactId></project>");
        shop.write(
                "common/src/main/java/TokenCheck.java",
                "class TokenCheck implements GlobalFilter {}");
        assertThat(shop.plan().routes()).hasSize(1);

        shop.write("edge/pom.xml", pom("shop-common"));
        assertThat(shop.plan().routes()).isEmpty();
        assertThat(section("stays")).contains("TokenCheck.java");
        assertThat(shop.plan("--exclude=common").routes()).isEmpty();
    }

    @Test
    void securityLibraryAndUnreadConfigurationHoldRoutesBack() throws IOException {
        shop.write(
                "edge/build.gradle",
                "implementation 'org.springframework.boot:spring-boot-starter-security'");
        assertThat(shop.plan().routes()).isEmpty();

        shop.write("edge/build.gradle", "");
        shop.replace(EDGE, "spring:", "spring:\n  config.import: optional:nacos:guards.yaml");
        assertThat(shop.plan().routes()).isEmpty();
        assertThat(section("stays")).contains("guards.yaml");
    }

    @Test
    void filterFromALibraryBlocksRoutes() throws IOException {
        for (String code :
                List.of(
                        "@Import(com.corp.TokenCheckFilter.class)",
                        "HttpHandlerDecoratorFactory guard() {}")) {
            shop.write("edge/src/main/java/Beans.java", code);
            assertThat(shop.plan().routes()).as(code).isEmpty();
        }
    }

    @Test
    void blockedGatewayNamesItsEndpoints() throws IOException {
        shop.write("edge/src/main/java/Check.java", "class Check implements GlobalFilter {}");
        shop.write("edge/src/main/java/Captcha.java", "@RestController class Captcha {}");
        assertThat(section("stays")).contains("Check.java", "Captcha.java");
    }

    @Test
    void invalidDefinitionsAreRejectedWithTheirLine() throws IOException {
        shop.replace(
                "compose.yaml",
                "4-management",
                "4\n    volumes: [./definitions.json:/etc/definitions.json]");
        shop.write("definitions.json", "{\"users\": [],\n}");
        assertThat(shop.tryPlan().err()).contains("definitions.json:2:");
    }

    @Test
    void routeFileHasListsAndNoPasswordsOfClients() throws IOException {
        shop.replace(EDGE, "spring:", "spring:\n  datasource.password: hidden");
        assertThat(shop.plan().routes().getFirst().content())
                .contains("  - id: ")
                .doesNotContain("[0]", "hidden");
    }

    @Test
    void starterWithoutPropertiesIsAClient() throws IOException {
        shop.write("orders/pom.xml", pom("spring-kafka"));
        assertThat(shop.plan().anonymousListeners()).containsKey("kafka");
    }

    @Test
    void unpackedExportKeepsItsGroups() throws IOException {
        shop.write("export/.metadata.yml", "metadata: []");
        shop.write("export/pay/rates.yml", "a: 1");
        assertThat(documents(shop.plan())).contains("shop/pay/rates.yml");
        assertThat(section("notMoved")).contains(".metadata.yml");
    }

    @Test
    void unpackedExportOutsideTheProjectKeepsItsGroups(@TempDir Path export) throws IOException {
        Files.writeString(export.resolve(".metadata.yml"), "metadata: []");
        Files.writeString(
                Files.createDirectory(export.resolve("pay")).resolve("rates.yml"), "a: 1");
        assertThat(documents(shop.plan("--documents", export.toString())))
                .contains("default/pay/rates.yml");
        assertThat(shop.migrate("--documents", export.toString()).out()).contains(".metadata.yml");
    }

    @Test
    void otherDialectsAreRejectedAndReplaceTakesTheLaterRow() throws IOException {
        String row = " (data_id, group_id, content) VALUES ('a', 'G', '%s');\n";
        for (String start :
                List.of(
                        "COPY public.config_info",
                        "INSERT INTO public.config_info",
                        "INSERT INTO \"NACOS\".\"CONFIG_INFO\"")) {
            shop.write("sql/more.sql", start + row);
            assertThat(shop.tryPlan().err()).as(start).contains("more.sql", "not for MySQL");
        }
        shop.write(
                "sql/more.sql",
                ("INSERT INTO config_info" + row + "REPLACE INTO config_info" + row)
                        .formatted("old", "new"));
        assertThat(shop.plan().documents().getFirst().content()).isEqualTo("new");
    }

    @Test
    void mergeTagsOfComposeAreRejected() throws IOException {
        shop.write("compose.override.yaml", "services:\n  cache:\n    ports: !reset []");
        assertThat(shop.tryPlan().err()).contains("compose.override.yaml", "!reset");
    }

    @Test
    void serverWithALoginIsNeverOpened() throws IOException {
        shop.replace("compose.yaml", "MODE=standalone", "NACOS_AUTH_ENABLE=true");
        shop.write("conf/broker.conf", "aclEnable=true");
        assertThat(shop.plan().anonymousListeners()).isEmpty();
    }

    @Test
    void ambiguitiesAreQuestionsThatOptionsAnswer() throws IOException {
        shop.write("documents/orders/rules.json", "[]");
        shop.write(".env", "");
        assertThat(section("questions")).contains("rules.json", "REDIS_PASSWORD");
        assertThat(shop.tryPlan().exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(shop.planFile()).doesNotExist();

        String group = "--documents=shop/RULES=documents/orders/rules.json";
        assertThat(shop.tryPlan(group, "--set=REDIS_PASSWORD=another").err()).contains("'default'");
        assertThat(documents(shop.plan(group, "--set=REDIS_PASSWORD=123456")))
                .contains("shop/RULES/rules.json");
    }

    @Test
    void dumpThatCannotBeEvaluatedIsRejectedWithItsLine() throws IOException {
        String dump = shop.contents().get("sql/nacos.sql");
        for (String statement :
                List.of(
                        "UPDATE config_info SET content = 'x' WHERE id > 1;",
                        "UPDATE config_info SET content = 'x' LIMIT 1;",
                        "DELETE FROM config_info;",
                        "INSERT INTO config_info VALUES (3, 'a', 'G', 'cut off",
                        "INSERT INTO config_info VALUES (3, 'a');",
                        "INSERT INTO config_info VALUES (3, 'a', 'G', concat('a', 'b'), '');",
                        "INSERT INTO roles VALUES ('a') INSERT INTO config_info VALUES (3, 'a', 'G', 'b', '');")) {
            shop.write("sql/nacos.sql", dump + statement);
            assertThat(shop.tryPlan().err()).as(statement).contains("sql/nacos.sql:19:");
        }
    }

    @Test
    void updatesOfADumpAreApplied() throws IOException {
        shop.replace(
                "sql/nacos.sql",
                "UNLOCK TABLES;",
                "UPDATE config_info SET content = REPLACE(content, 'end', 'more') WHERE id = 2 AND group_id = 'SHOP';");
        assertThat(shop.plan().documents().getFirst().content()).endsWith("-- more");
    }

    @Test
    void configServerMovesItsFilesOrItsRepository() throws IOException {
        String file = "config/src/main/resources/application.properties";
        shop.write("config/pom.xml", pom("spring-cloud-config-server"));
        shop.write("config/src/main/resources/shared/edge.yml", "greeting: hello");
        shop.write(
                file,
                """
        server.port=7777
        spring.security.user.password=config-reader-secret
        spring.cloud.config.server.native.searchLocations=classpath:/shared
        spring.cloud.config.server.git.uri=https://git.example.org/shop
        spring.cloud.config.server.git.clone-on-start=true
        """);
        assertThat(shop.plan().settings())
                .containsEntry("spring-config.port", "7777")
                .containsEntry("documents.git.uri", "https://git.example.org/shop");
        assertThat(section("notMoved")).contains("clone-on-start");

        shop.replace(file, "server.port=7777", "spring.profiles.active=native");
        MigrationPlan plan = shop.plan();
        assertThat(documents(plan)).contains("default/DEFAULT_GROUP/edge.yml");
        assertThat(plan.users()).extracting(PlannedUser::name).contains("user");
        assertThat(plan.anonymousListeners()).doesNotContainKey("spring-config");
    }

    @Test
    void loginsComeFromMavenPropertiesAndUrlsAsSpringReadsThem() throws IOException {
        shop.write("pom.xml", "<project><properties><key>from-mävén</key></properties></project>");
        shop.replace(
                ORDERS,
                "spring:",
                """
        eureka.client.serviceUrl.defaultZone: http://finder:p%40ss@localhost:8762/eureka/
        rocketmq: {name-server: "broker:9876", producer: {access-key: sender, secret-key: @key@}}
        spring:""");
        MigrationPlan plan = shop.plan();
        assertThat(plan.users())
                .contains(
                        new PlannedUser("finder", "p@ss", true, false, List.of()),
                        new PlannedUser("sender", "from-mävén", true, true, List.of()));
        assertThat(plan.settings()).containsEntry("eureka.port", "8762");
    }

    @Test
    void planFileSetsDefaultsAndRejectsUnknownFields() throws Exception {
        shop.plan();
        Map<String, String> flags =
                Map.of(
                        "migration.plan",
                        shop.planFile().toString(),
                        "rocketmq.create-topics",
                        "true");
        ResolvedConfig config = ConfigLoader.resolve(null, flags, Map.of());
        assertThat(config.text("rocketmq.delay-levels")).isEqualTo("1s 5s 1m");
        assertThat(config.isOn("rocketmq.create-topics")).isTrue();

        shop.replace("../out/" + PlanFile.NAME, "\"version\"", "\"topics\": [], \"version\"");
        assertThatThrownBy(() -> ConfigLoader.resolve(null, flags, Map.of()))
                .hasMessageContaining("topics");
    }

    private String section(String name) {
        return CliJson.list(CliJson.parse(shop.migrate("-o", "json").out()), name).toString();
    }

    private static List<String> documents(MigrationPlan plan) {
        return plan.documents().stream().map(document -> document.key().toString()).toList();
    }

    private static String pom(String dependency) {
        return "<project><dependencies><dependency><artifactId>%s</artifactId></dependency></dependencies></project>"
                .formatted(dependency);
    }
}
