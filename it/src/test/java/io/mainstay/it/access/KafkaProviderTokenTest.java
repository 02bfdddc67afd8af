package io.mainstay.it.access;

import static io.mainstay.it.access.OpenIdServer.AUDIENCE;
import static io.mainstay.it.access.SecuredNode.DEADLINE;
import static io.mainstay.it.access.SecuredNode.ROOT;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Tests OAUTHBEARER on a node where one provider issues the tokens of both local and external users.
@Timeout(300)
class KafkaProviderTokenTest {
    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    @TempDir static Path directory;

    @AutoClose private static OpenIdServer oidc;
    @AutoClose private static SecuredNode node;
    private static Path tokenFile;

    @BeforeAll
    static void start() throws Exception {
        oidc = new OpenIdServer(directory.resolve("oidc"), "https://console.example.org/", null);
        Map<String, String> settings = new HashMap<>(oidc.settings());
        settings.put("kafka.oauth-issuer", oidc.issuer);
        settings.put("kafka.oauth-audiences", "kafka");
        node = new SecuredNode(directory.resolve("data"), settings);
        node.api(ROOT, "PUT /namespaces/shop", "{}", 200);
        for (String subject : List.of("oidc:shop", "client:billing")) {
            node.api(
                    ROOT,
                    "PUT /role-mappings/" + subject,
                    "{'role':'OPERATOR','namespaces':['shop']}",
                    200);
        }
        tokenFile = directory.resolve("token");
        System.setProperty(ALLOWED_URLS, tokenFile.toUri().toString());
    }

    @AfterAll
    static void forgetTokenFile() {
        System.clearProperty(ALLOWED_URLS);
    }

    private static Admin connect(String token) throws Exception {
        Files.writeString(tokenFile, token);
        return Admin.create(
                node.kafkaSettings(
                        "",
                        "sasl.mechanism",
                        "OAUTHBEARER",
                        "sasl.login.callback.handler.class",
                        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler",
                        "sasl.oauthbearer.jwt.validator.class",
                        "org.apache.kafka.common.security.oauthbearer.ClientJwtValidator",
                        "sasl.oauthbearer.token.endpoint.url",
                        tokenFile.toUri().toString(),
                        "sasl.jaas.config",
                        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;"));
    }

    /// Needs the role ADMIN.
    private static void readAcls(String token) throws Exception {
        try (Admin kafka = connect(token)) {
            assertThat(kafka.describeAcls(AclBindingFilter.ANY).values().get()).isEmpty();
        }
    }

    @Test
    void serviceAccountWorksInItsNamespace() throws Exception {
        try (Admin kafka = connect(oidc.serviceToken())) {
            kafka.createTopics(List.of(new NewTopic("invoices", 1, (short) 1))).all().get();
        }
        assertThat(node.api(ROOT, "GET /messaging/topics?namespace=shop", "", 200))
                .contains("invoices");
    }

    @Test
    void onlyATokenWithoutTheNodesAudienceNamesALocalUser() throws Exception {
        oidc.putUser(ROOT, "shop");
        readAcls(oidc.userToken(ROOT, "kafka", 600));
        for (String audiences : List.of(AUDIENCE, "kafka," + AUDIENCE)) {
            assertThatThrownBy(() -> readAcls(oidc.userToken(ROOT, audiences, 600)))
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
        }
        oidc.putUser(ROOT);
        assertThatThrownBy(() -> readAcls(oidc.userToken(ROOT, "kafka," + AUDIENCE, 600)))
                .hasMessageContaining("User 'oidc:root' has no role");
    }

    @Test
    void refusalGivesTheReasonForBothIssuers() throws Exception {
        oidc.putUser("tina", "shop");
        assertThatThrownBy(() -> readAcls(oidc.userToken("tina", "kafka", 600)))
                .hasMessageContaining(
                        "For kafka.oauth-issuer: The token names no user of this cluster")
                .hasMessageContaining("For oidc.issuer: The token's audience is not accepted");
    }

    @Test
    @LongTest
    void connectionOutlivesItsFirstTokenByReauthenticating() throws Exception {
        oidc.putUser("tom", "shop");
        String first = oidc.userToken("tom", AUDIENCE, 20);
        try (Admin kafka = connect(first)) {
            kafka.listTopics().names().get();
            Files.writeString(tokenFile, oidc.userToken("tom", AUDIENCE, 600));
            Conditions.await(
                    "a re-authentication",
                    DEADLINE,
                    () -> {
                        kafka.listTopics().names().get();
                        return metric(kafka, "successful-reauthentication-total") > 0;
                    });
            Conditions.await(
                    "the expiry",
                    DEADLINE,
                    () ->
                            TestHttp.call(
                                                    "GET",
                                                    node.url("http", "/api/v1/session"),
                                                    "",
                                                    "application/json",
                                                    "Authorization",
                                                    "Bearer " + first)
                                            .status()
                                    == 401);
            kafka.listTopics().names().get();
            assertThat(metric(kafka, "failed-reauthentication-total")).isZero();
            assertThat(metric(kafka, "failed-authentication-total")).isZero();
        }
    }

    private static double metric(Admin kafka, String name) {
        return kafka.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals(name))
                .mapToDouble(metric -> ((Number) metric.metricValue()).doubleValue())
                .findFirst()
                .orElseThrow();
    }
}
