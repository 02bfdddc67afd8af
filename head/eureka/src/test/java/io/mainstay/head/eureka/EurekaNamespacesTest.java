package io.mainstay.head.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.platform.sim.SimClock;
import io.mainstay.registry.api.RegistryView;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Tests namespace selection through the service URL, and namespace authorization.
class EurekaNamespacesTest {

    private static final String SHOP =
            """
            {"instance":{"instanceId":"s1","hostName":"h","app":"SHOP","ipAddr":"10.0.0.1","status":"UP",\
            "vipAddress":"shop","dataCenterInfo":{"@class":"c","name":"MyOwn"}}}""";

    private static final String LONG =
            "a23456789012345678901234567890123456789012345678901234567890123456";

    @TempDir Path directory;

    /// The user `shop` is bound to two namespaces.
    private static final class NamespaceBoundUser implements Authenticator {
        @Override
        public boolean isRequired() {
            return true;
        }

        @Override
        public AuthResult checkFast(AuthCredentials credentials) {
            return new AuthResult.Granted(
                    new Principal("shop", Role.SERVICE, List.of("team-a", "team-b")));
        }

        @Override
        public void check(AuthCredentials credentials, Consumer<AuthResult> done) {
            done.accept(checkFast(credentials));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/ns/team-a/eureka", "/ns/team-a/eureka/v2", "/ns/team%2Da/eureka/"})
    void namespaceIsCreatedByFirstRegistrationAndIsolated(String base) throws Exception {
        try (EurekaHeadFixture head = new EurekaHeadFixture(directory, Authenticator.allowAll())) {
            assertThat(head.json(base + "/apps/").body()).contains("\"application\":[]");
            assertThat(head.json(base + "/apps/SHOP").statusCode()).isEqualTo(404);
            assertThat(head.registerAt(base + "/apps/SHOP", SHOP).statusCode()).isEqualTo(204);
            for (String call :
                    List.of("apps/", "apps/delta", "apps/SHOP", "apps/SHOP/s1", "instances/s1")) {
                assertThat(head.json(base + "/" + call).body()).as(call).contains("\"s1\"");
                assertThat(head.json("/eureka/" + call).body()).as(call).doesNotContain("s1");
                assertThat(head.json("/ns/team-b/eureka/" + call).body()).doesNotContain("s1");
            }
            assertThat(head.json(base + "/vips/shop").body()).contains("\"s1\"");
            assertThat(head.json("/eureka/vips/shop").body()).doesNotContain("s1");
            assertThat(head.send("PUT", base + "/apps/SHOP/s1").statusCode()).isEqualTo(200);
            assertThat(head.send("PUT", "/eureka/apps/SHOP/s1").statusCode()).isEqualTo(404);
            String override = "/apps/SHOP/s1/status?value=OUT_OF_SERVICE";
            assertThat(head.send("PUT", "/ns/team-b/eureka" + override).statusCode())
                    .isEqualTo(404);
            assertThat(head.send("PUT", base + override).statusCode()).isEqualTo(200);
            assertThat(head.send("DELETE", "/eureka/apps/SHOP/s1").statusCode()).isEqualTo(404);
            assertThat(head.send("DELETE", base + "/apps/SHOP/s1").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void defaultNamespaceHasTwoUrls() throws Exception {
        try (EurekaHeadFixture head = new EurekaHeadFixture(directory, Authenticator.allowAll())) {
            head.register("SHOP", SHOP);
            assertThat(head.json("/ns/default/eureka/apps/SHOP").body())
                    .isEqualTo(head.json("/eureka/apps/SHOP").body());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-a", "a%2Fb", "%00", "a%20b", "%C3%A4", "_", "%2e%2e", "%C0", LONG})
    void invalidNameIsRejectedWithTheNamingRule(String name) throws Exception {
        try (EurekaHeadFixture head = new EurekaHeadFixture(directory, Authenticator.allowAll())) {
            String path = "/ns/" + name + "/eureka/apps/";
            assertThat(head.json(path).body()).as("for who wants JSON").isEmpty();
            HttpResponse<String> response = head.send("GET", path);
            assertThat(response.statusCode()).isEqualTo(400);
            assertThat(response.body()).startsWith("A namespace name must have 1 to 64 letters");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/ns", "/ns/", "/ns/a", "/ns/a/b/apps", "/ns//eureka", "/a/eureka/apps"})
    void malformedNamespacePathIsNotFound(String path) throws Exception {
        try (EurekaHeadFixture head = new EurekaHeadFixture(directory, Authenticator.allowAll())) {
            assertThat(head.json(path).statusCode()).isEqualTo(404);
        }
    }

    @Test
    void boundUserIsRejectedOutsideItsNamespaces() throws Exception {
        String pair =
                Base64.getEncoder().encodeToString("shop:pass".getBytes(StandardCharsets.UTF_8));
        String[] credentials = {"Authorization", "Basic " + pair};
        try (EurekaHeadFixture head = new EurekaHeadFixture(directory, new NamespaceBoundUser())) {
            for (String inside : List.of("team-a", "team-b")) {
                assertThat(
                                head.send("GET", "/ns/" + inside + "/eureka/apps/", credentials)
                                        .statusCode())
                        .isEqualTo(200);
            }
            for (String outside : List.of("/eureka/", "/eureka/v2/", "/ns/team-c/eureka/")) {
                for (String method : List.of("GET", "PUT", "DELETE")) {
                    HttpResponse<String> response =
                            head.send(method, outside + "apps/SHOP/s1", credentials);
                    assertThat(response.statusCode()).isEqualTo(403);
                    assertThat(response.body())
                            .startsWith("User 'shop' is not authorized for namespace")
                            .contains("(allowed: team-a, team-b)", "/ns/{namespace}/eureka/");
                }
                assertThat(
                                head.send(
                                                "POST",
                                                outside + "peerreplication/batch/",
                                                "{\"replicationList\":[]}"
                                                        .getBytes(StandardCharsets.UTF_8),
                                                credentials)
                                        .statusCode())
                        .isEqualTo(403);
            }
        }
    }

    @Test
    void eurekaServersReplicateToTheNamespaceDefaultOnly() throws Exception {
        try (EurekaHeadFixture head = new EurekaHeadFixture(directory, Authenticator.allowAll())) {
            HttpResponse<String> response =
                    head.registerAt(
                            "/ns/team-a/eureka/peerreplication/batch/", "{\"replicationList\":[]}");
            assertThat(response.statusCode()).isEqualTo(404);
            assertThat(response.body()).contains("only for namespace 'default'");
        }
    }

    @Test
    void namespaceCachesAreBoundedAndEvictedWhenIdle() {
        SimClock clock = new SimClock(0);
        EurekaCacheManager caches = new EurekaCacheManager(clock, MemoryTree.ofJvm(0));
        MapRegistry registry = new MapRegistry();
        assertThat(caches.of(registry.view("unknown"), EurekaFormat.JSON)).isNotNull();
        assertThat(caches.size()).isZero();

        EurekaResponseCache first = caches.of(recentlyUsedView("n0"), EurekaFormat.JSON);
        assertThat(caches.of(recentlyUsedView("n0"), EurekaFormat.JSON)).isSameAs(first);
        for (int i = 1; i < EurekaCacheManager.MAX_NAMESPACES + 50; i++) {
            caches.of(recentlyUsedView("n" + i), EurekaFormat.XML);
        }
        assertThat(caches.size()).isEqualTo(EurekaCacheManager.MAX_NAMESPACES);

        EurekaResponseCache usual = caches.of(recentlyUsedView("default"), EurekaFormat.JSON);
        clock.advance(Duration.ofSeconds(50));
        caches.of(recentlyUsedView("n0"), EurekaFormat.JSON);
        clock.advance(Duration.ofSeconds(50));
        caches.evictIdle();
        assertThat(caches.size()).isEqualTo(1);
        assertThat(caches.of(recentlyUsedView("n0"), EurekaFormat.JSON)).isSameAs(first);
        assertThat(caches.of(recentlyUsedView("default"), EurekaFormat.JSON)).isSameAs(usual);
        clock.advance(Duration.ofSeconds(61));
        caches.evictIdle();
        assertThat(caches.size()).isZero();
    }

    /// Returns a view with a recent change.
    private static RegistryView recentlyUsedView(String namespace) {
        MapRegistry registry = new MapRegistry();
        try {
            registry.register(
                    EurekaRegistrationMapper.toRegistration(
                            EurekaJsonReader.readInstance(SHOP.getBytes(StandardCharsets.UTF_8)),
                            namespace,
                            "SHOP",
                            false),
                    outcome -> {});
        } catch (InvalidEurekaInputException wrong) {
            throw new AssertionError(namespace, wrong);
        }
        return registry.view(namespace);
    }

    @Test
    void emptyNamespaceIsNotCached() {
        EurekaCacheManager caches = new EurekaCacheManager(new SimClock(0), MemoryTree.ofJvm(0));
        RegistryView empty = new RegistryView("a", 1, new TreeMap<>(), new TreeMap<>(), List.of());
        assertThat(caches.of(empty, EurekaFormat.JSON))
                .isNotSameAs(caches.of(empty, EurekaFormat.JSON));
        assertThat(caches.size()).isZero();
    }
}
