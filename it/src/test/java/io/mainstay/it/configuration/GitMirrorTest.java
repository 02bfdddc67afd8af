package io.mainstay.it.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;

import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

class GitMirrorTest {

    private static final Duration DEADLINE = Duration.ofMinutes(1);
    private static final String NO_POLLING = "documents.git.poll-interval-ms=86400000";
    private static final String POLLING = "documents.git.poll-interval-ms=1000";

    @TempDir Path directory;
    @AutoClose private GitServer git;

    @BeforeEach
    void createRepository() throws IOException {
        git = new GitServer(directory.resolve("repository"));
        git.commit("shop.yml", "a: 1");
    }

    private static TestHttp.Response get(EmbeddedNode node, String path, String... headers)
            throws Exception {
        return TestHttp.call(
                "GET", node.addresses().get("spring-config") + path, "", "*/*", headers);
    }

    private static int monitor(EmbeddedNode node, String... headers) throws Exception {
        return TestHttp.call(
                        "POST",
                        node.addresses().get("spring-config") + "/monitor",
                        "{}",
                        "*/*",
                        headers)
                .status();
    }

    private static void awaitShop(EmbeddedNode node, String label, String properties) {
        Conditions.await(
                properties + " in " + label,
                DEADLINE,
                () ->
                        get(node, "/" + label + "/shop-default.properties")
                                .body()
                                .equals(properties));
    }

    private static CliRunner.Result cli(EmbeddedNode node, String arguments) {
        return new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl()))
                .run(arguments.split(" "));
    }

    private static void awaitProblem(EmbeddedNode node, String text) {
        Conditions.await(text, DEADLINE, () -> cli(node, "status -o json").out().contains(text));
    }

    @Test
    void masterNeverServesMainAndOtherFilesDoNotBlockACommit() throws Exception {
        git.git("checkout -b main");
        Files.write(
                git.directory.resolve("shop.properties"),
                "a=café".getBytes(StandardCharsets.UTF_8));
        git.commit("docs/shop copy.yml", "a: 3");
        try (EmbeddedNode node = EmbeddedNode.start(directory, git.settings(POLLING))) {
            awaitShop(node, "main", "a: café");
            assertThat(get(node, "/shop/default/master").status()).isEqualTo(404);
        }
        try (EmbeddedNode node =
                EmbeddedNode.start(
                        directory, git.settings(POLLING, "documents.git.labels=master"))) {
            awaitShop(node, "master", "a: 1");
        }
    }

    @Test
    void labelsFollowTheRepositoryAndSecretsNeedALogin() throws Exception {
        git.git("tag -a v1 -m release");
        git.git("branch DEFAULT_GROUP");
        git.git("branch unlisted");
        git.git("checkout -b feature/x");
        git.commit("shop.yml", "a: feature");
        git.git("checkout master");
        Files.write(git.directory.resolve("logo.png"), new byte[] {-1});
        git.commit(
                "shop.yml",
                "a: 2",
                "apps/bank/bank.yml",
                "password: '{cipher}" + encrypt("sesame") + "'",
                "web/site.conf",
                "on");
        try (EmbeddedNode node =
                EmbeddedNode.start(
                        directory,
                        git.settings(
                                NO_POLLING,
                                "documents.git.labels=feature/*,v*,D*",
                                "documents.git.search-paths=apps/*",
                                "documents.git.webhook-secret=hook",
                                "spring-config.decrypt-key-file="
                                        + Files.writeString(directory.resolve("key"), "key")))) {
            awaitShop(node, "master", "a: 2");
            awaitShop(node, "feature(_)x", "a: feature");
            awaitShop(node, "v1", "a: 1");
            assertThat(get(node, "/shop/default/unlisted").status()).isEqualTo(404);
            assertThat(get(node, "/absent/default/v1").status()).isEqualTo(200);
            assertThat(get(node, "/shop/default/master/web/site.conf").body()).isEqualTo("on");

            new DocumentPublisher(node).publish("own.yml", "b: 1");
            git.git("branch -D feature/x");
            git.git("rm web/site.conf");
            git.commit("shop.yml", "a: 3");
            assertThat(monitor(node, "X-Hub-Signature-256", signature("hook"))).isEqualTo(200);
            awaitShop(node, "master", "a: 3");
            Conditions.await(
                    "the removal",
                    DEADLINE,
                    () -> get(node, "/shop/default/master/web/site.conf").status() == 404);
            assertThat(get(node, "/shop/default/feature(_)x").status()).isEqualTo(404);
            assertThat(get(node, "/own-default.properties").body()).isEqualTo("b: 1");

            assertSecretsNeedALogin(node);
            assertThat(monitor(node, "X-Gitlab-Token", "hook")).isEqualTo(200);
            assertThat(monitor(node, "X-Hub-Signature-256", signature("wrong"))).isEqualTo(401);
        }
    }

    @Test
    void deletedLayoutIsRestored() throws Exception {
        git.commit("config/bank/application.yml", "b: 1");
        try (EmbeddedNode node =
                EmbeddedNode.start(
                        directory,
                        git.settings(POLLING, "documents.git.search-paths=config/{application}"))) {
            awaitShop(node, "master", "a: 1");
            new DocumentPublisher(node).remove(".git-layout.json");
            awaitShop(node, "master", "a: 1");
        }
    }

    @Test
    void nothingIsReportedAsMissingBeforeTheFirstCommitIsMirrored() throws Exception {
        try (EmbeddedNode node =
                EmbeddedNode.start(directory, git.settings("documents.git.default-label=absent"))) {
            awaitProblem(node, "absent");
            assertThat(get(node, "/shop/default").status()).isEqualTo(503);
            assertThat(get(node, "/shop/default/absent/shop.yml").status()).isEqualTo(503);
        }
    }

    @Test
    void unusableFileFailsOnlyTheRequestsThatNeedIt() throws Exception {
        git.commit(
                "config/bank/application.yml",
                "b: 1",
                "config/mall/application.yml",
                "b: 2",
                "chart/values.yml",
                "c: 1");
        Files.createSymbolicLink(git.directory.resolve("chart/loop"), Path.of(".."));
        Files.createSymbolicLink(
                git.directory.resolve("chart/host.yml"), Path.of("../../outside.yml"));
        Files.createSymbolicLink(
                git.directory.resolve("bank.yml"), Path.of("chart/loop/chart/values.yml"));
        git.commit();
        try (EmbeddedNode node =
                EmbeddedNode.start(
                        directory,
                        git.settings(POLLING, "documents.git.search-paths=config/{application}"))) {
            awaitShop(node, "master", "a: 1");
            assertThat(get(node, "/bank-default.properties").body()).isEqualTo("c: 1\nb: 1");
            assertThat(cli(node, "status -o json").out()).doesNotContain("git-mirror-failed");

            Files.write(git.directory.resolve("bank.properties"), new byte[] {-1});
            Files.write(git.directory.resolve("config/mall/application.yml"), new byte[] {-1});
            git.commit("shop.yml", "a: 2");

            awaitShop(node, "master", "a: 2");
            assertThat(get(node, "/bank/default").status()).isEqualTo(500);
            assertThat(get(node, "/mall/default").body()).contains("config/mall/application.yml");
            assertThat(cli(node, "document show config:mall:application.yml -o json").out())
                    .contains("b: 2");
            awaitProblem(node, "bank.properties");
        }
    }

    private static void assertSecretsNeedALogin(EmbeddedNode node) throws Exception {
        String bank = "/bank-default.properties";
        assertThat(get(node, bank).status()).isEqualTo(403);
        assertThat(cli(node, "document show bank.yml -o json").out())
                .contains("{cipher}")
                .doesNotContain("sesame");

        String password = "a long test password";
        String[] root = {
            "Authorization",
            "Basic " + Base64.getEncoder().encodeToString(("root:" + password).getBytes(UTF_8))
        };
        assertThat(
                        TestHttp.call(
                                        "PUT",
                                        node.httpUrl() + "/api/v1/users/root",
                                        "{\"role\":\"ADMIN\",\"password\":\"" + password + "\"}")
                                .status())
                .isLessThan(300);
        assertThat(get(node, bank, root).body()).isEqualTo("password: sesame");
        assertThat(monitor(node, root)).isEqualTo(200);
        assertThat(monitor(node)).isEqualTo(401);

        String rule =
                "{\"open\":[\"spring-config\"],\"networks\":[\"127.0.0.0/8\"],\"role\":\"SERVICE\"}";
        assertThat(
                        TestHttp.call("PUT", node.httpUrl() + "/api/v1/access", rule, "*/*", root)
                                .status())
                .isEqualTo(200);
        assertThat(get(node, "/shop/default").status()).isEqualTo(200);
        assertThat(get(node, bank).status()).isEqualTo(403);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "uri=git@git.example:a.git",
                "uri=http://ann:s3cret@git.example/a",
                "search-paths={team}",
                "namespace=a/b",
                "username=",
                "uri="
            })
    void unusableSettingIsRejectedByName(String setting) {
        assertThatThrownBy(
                        () ->
                                EmbeddedNode.start(
                                                directory, git.settings("documents.git." + setting))
                                        .close())
                .hasMessageContaining("documents.git." + setting.split("=", 2)[0])
                .hasMessageNotContaining("s3cret");
    }

    @Test
    @LongTest
    void failuresAreReportedAndKeepTheDocuments() throws Exception {
        try (EmbeddedNode node =
                EmbeddedNode.start(
                        directory,
                        git.settings(
                                POLLING,
                                "documents.git.search-paths=*",
                                "documents.git.labels=*"))) {
            awaitShop(node, "master", "a: 1");
            git.commit("bank.yml", "b: 1", "other/shop.yml", "a".repeat(2 << 20));
            awaitProblem(node, "other/shop.yml");
            assertThat(get(node, "/shop/default").status()).isEqualTo(500);
            assertThat(get(node, "/bank-default.properties").body()).isEqualTo("b: 1");
            git.git("branch good HEAD~");
            awaitShop(node, "good", "a: 1");

            git.git("rm other/shop.yml bank.yml");
            Files.writeString(git.directory.resolve("shop.yml"), "a: 2");
            byte[] noise = new byte[3 << 20];
            for (int i = 0; i < 11; i++) {
                new Random(i).nextBytes(noise);
                Files.write(git.directory.resolve(i + ".bin"), noise);
            }
            git.commit();
            awaitProblem(node, "the download exceeds");

            try (GitServer other = new GitServer(directory.resolve("other"))) {
                git.redirect = other.uri();
                awaitProblem(node, "another server");
            }
            awaitShop(node, "good", "a: 1");
            git.git("rm *.bin");
            git.commit("bank.properties", "password={cipher}" + encrypt("sesame"));
            git.redirect = "";
            awaitShop(node, "master", "a: 2");
            Conditions.await(
                    "no problem",
                    DEADLINE,
                    () -> !cli(node, "status -o json").out().contains("git-mirror-failed"));
        }
        try (EmbeddedNode node =
                EmbeddedNode.start(
                        directory,
                        git.settings(
                                "outbound.allowed-targets=git.example",
                                "spring-config.decrypt-for-anonymous=true",
                                "spring-config.decrypt-key-file="
                                        + Files.writeString(directory.resolve("key"), "key")))) {
            awaitProblem(node, "outbound.allowed-targets");
            assertThat(get(node, "/bank-default.properties").body()).isEqualTo("password: sesame");
            awaitShop(node, "master", "a: 2");
        }
    }

    @Test
    @LongTest
    void clusterPublishesEachCommitOnceAndSurvivesANode() throws Exception {
        try (TestCluster<EmbeddedNode> cluster =
                TestCluster.embedded(directory, 3, git.settings(POLLING))) {
            cluster.awaitBalanced();
            awaitShop(cluster.node(3), "master", "a: 1");
            git.commit("shop.yml", "a: 2");
            cluster.nodes().forEach(node -> awaitShop(node, "master", "a: 2"));
            cluster.stop(1);
            git.git("reset --hard HEAD~");
            cluster.running().forEach(node -> awaitShop(node, "master", "a: 1"));

            assertThat(
                            cli(cluster.node(2), "document history shop.yml -o json")
                                    .out()
                                    .split("config.git#", -1))
                    .hasSize(4);
        }
    }

    private static String signature(String secret) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(secret.getBytes(UTF_8), "HmacSHA256"));
        return "sha256=" + HexFormat.of().formatHex(mac.doFinal("{}".getBytes(UTF_8)));
    }

    /// [ConfigServerCipherTest] checks this format against Config Server.
    private static String encrypt(String text) throws GeneralSecurityException {
        HexFormat hex = HexFormat.of();
        byte[] key =
                SecretKeyFactory.getInstance("PBKDF2WithHmacSHA1")
                        .generateSecret(
                                new PBEKeySpec(
                                        "key".toCharArray(), hex.parseHex("deadbeef"), 1_024, 256))
                        .getEncoded();
        Cipher aes = Cipher.getInstance("AES/CBC/PKCS5Padding");
        aes.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(key, "AES"));
        return hex.formatHex(aes.getIV()) + hex.formatHex(aes.doFinal(text.getBytes(UTF_8)));
    }
}
