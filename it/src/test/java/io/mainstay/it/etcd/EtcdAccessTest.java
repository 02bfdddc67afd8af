package io.mainstay.it.etcd;

import static io.mainstay.it.etcd.EtcdPrograms.etcdctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.TestCertificate;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.tools.TestTools;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;
import java.util.Base64;

/// Logins, namespaces and TLS on a port that still accepts plaintext.
class EtcdAccessTest {

    private static final String PASSWORD = "a-long-password";

    @TempDir static Path directory;
    private static TestCertificate certificate;
    private static EmbeddedNode node;
    private static EtcdJsonClient anonymous;

    @BeforeAll
    static void start() throws Exception {
        certificate = TestCertificate.create(directory.resolve("tls"), "EC");
        node =
                EmbeddedNode.start(
                        directory.resolve("node"),
                        EtcdJsonClient.ENABLED,
                        "tls.allow-plaintext=true",
                        "tls.certificate=" + certificate.certificate(),
                        "tls.key=" + certificate.key());
        anonymous = EtcdJsonClient.of(node);
        addUser("root", "'role':'ADMIN'");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static JsonNode admin(String method, String path, String json) throws Exception {
        var response =
                TestHttp.call(
                        method,
                        "http://127.0.0.1:" + node.port("http") + "/api/v1/" + path,
                        json.replace('\'', '"'),
                        "application/json",
                        "Authorization",
                        "Basic "
                                + Base64.getEncoder()
                                        .encodeToString(("root:" + PASSWORD).getBytes(UTF_8)));
        assertThat(response.status()).as(response.body()).isBetween(200, 204);
        return JsonMapper.shared().readTree(response.body());
    }

    private static String addUser(String name, String fields) throws Exception {
        admin("PUT", "users/" + name, "{'password':'%s',%s}".formatted(PASSWORD, fields));
        return anonymous
                .ok("auth/authenticate", "{'name':'%s','password':'%s'}", name, PASSWORD)
                .get("token")
                .asString();
    }

    @Test
    void clientsLogInWithAndWithoutTls() throws Exception {
        String https = "https://localhost:" + node.port("etcd");
        assertThat(
                        etcdctl(
                                https,
                                "--cacert="
                                        + certificate.certificate()
                                        + " --user=root:"
                                        + PASSWORD
                                        + " put tls 1"))
                .isEqualTo("OK");
        assertThat(
                        EtcdPrograms.run(
                                TestTools.require("curl"),
                                "-sS",
                                "--noproxy",
                                "*",
                                "--cacert",
                                certificate.certificate().toString(),
                                "-d",
                                "{}",
                                https + "/v3/cluster/member/list"))
                .contains("https://127.0.0.1:");
        assertThat(etcdctl(anonymous.url(), "get tls")).contains("user name is empty");
        assertThat(etcdctl(anonymous.url(), "--user=root:wrong get tls"))
                .contains("authentication failed");
        try (Client jetcd =
                Client.builder()
                        .endpoints(anonymous.url())
                        .user(ByteSequence.from("root", UTF_8))
                        .password(ByteSequence.from(PASSWORD, UTF_8))
                        .build()) {
            long lease = jetcd.getLeaseClient().grant(600).get().getID();
            assertThat(jetcd.getLeaseClient().keepAliveOnce(lease))
                    .succeedsWithin(EtcdJsonClient.TIMEOUT);
        }
    }

    @Test
    void apiTokenIsAPasswordUntilItIsRemoved() throws Exception {
        addUser("robot", "'role':'SERVICE'");
        String secret = admin("PUT", "users/robot/tokens/ci", "{}").get("token").asString();
        var client =
                anonymous.withHeaders(
                        "Authorization",
                        anonymous
                                .ok("auth/authenticate", "{'name':'robot','password':'%s'}", secret)
                                .get("token")
                                .asString());
        client.put("robot", "1");
        admin("DELETE", "users/robot/tokens/ci", "");
        assertThatThrownBy(() -> client.get("robot")).hasMessageContaining("invalid auth token");
    }

    @Test
    void namespacesAreSeparateStores() throws Exception {
        admin("PUT", "namespaces/shop", "{}");
        String bound = addUser("shop", "'role':'SERVICE','namespaces':['shop'],'home':'shop'");
        String unbound = addUser("unbound", "'role':'SERVICE'");
        assertThat(anonymous.withHeaders("Authorization", bound).put("own", "1")).isEqualTo(2);
        assertThat(anonymous.withHeaders("Authorization", unbound).get("own").isMissingNode())
                .isTrue();
        assertThat(
                        anonymous
                                .withHeaders(
                                        "Authorization", unbound, "x-mainstay-namespace", "shop")
                                .get("own")
                                .isMissingNode())
                .isFalse();
        assertThatThrownBy(
                        () ->
                                anonymous
                                        .withHeaders(
                                                "Authorization",
                                                bound,
                                                "x-mainstay-namespace",
                                                "default")
                                        .get("own"))
                .hasMessageContaining("permission denied");
    }

    @Test
    void watchEndsWhenItsUserIsRemoved() throws Exception {
        try (var watch =
                anonymous.withHeaders("Authorization", addUser("gone", "'role':'SERVICE'")).stream(
                        "watch", "{'create_request':{'key':<a>}}")) {
            watch.next();
            admin("DELETE", "users/gone", "");
            assertThatThrownBy(watch::next).hasMessageContaining("invalid auth token");
        }
    }

    @Test
    void namespaceHasAQuotaAndLeavesNoHistory() throws Exception {
        admin("PUT", "namespaces/brief", "{'quotas':{'kv-bytes':200}}");
        var client =
                anonymous.withHeaders(
                        "Authorization",
                        addUser("any", "'role':'SERVICE'"),
                        "x-mainstay-namespace",
                        "brief");
        long revision = client.put("a", "secret");
        assertThatThrownBy(() -> client.put("b", "")).hasMessageContaining("kv-bytes");
        client.ok("kv/deleterange", "{'key':<a>}");
        admin("DELETE", "namespaces/brief", "");
        admin("PUT", "namespaces/brief", "{}");
        assertThatThrownBy(() -> client.ok("kv/range", "{'key':<a>,'revision':%d}", revision))
                .hasMessageContaining("compacted");
    }
}
