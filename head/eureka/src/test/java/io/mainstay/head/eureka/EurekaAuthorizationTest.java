package io.mainstay.head.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.function.Consumer;

/// Tests authentication and roles on the Eureka port.
class EurekaAuthorizationTest {

    @TempDir Path directory;

    /// Provides one user per role, named after the role.
    private static final class UserPerRole implements Authenticator {
        @Override
        public boolean isRequired() {
            return true;
        }

        @Override
        public AuthResult checkFast(AuthCredentials credentials) {
            return credentials instanceof AuthCredentials.Basic basic
                            && basic.password().equals("pass")
                    ? new AuthResult.Granted(
                            new Principal(basic.user(), Role.valueOf(basic.user())))
                    : new AuthResult.Denied();
        }

        @Override
        public void check(AuthCredentials credentials, Consumer<AuthResult> done) {
            done.accept(checkFast(credentials));
        }
    }

    private static String basic(String pair) {
        return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @EnumSource(names = {"CLIENT", "MONITOR"})
    void userWithoutAccessToTheRegistryIsRejected(Role role) throws Exception {
        try (EurekaHeadFixture head = new EurekaHeadFixture(directory, new UserPerRole())) {
            String credentials = basic(role + ":pass");
            assertThat(head.send("GET", "/eureka/apps/", "Authorization", credentials).statusCode())
                    .isEqualTo(403);
            assertThat(
                            head.send("DELETE", "/eureka/apps/A/a", "Authorization", credentials)
                                    .statusCode())
                    .isEqualTo(403);
        }
    }

    @ParameterizedTest
    @EnumSource(
            names = {"CLIENT", "MONITOR"},
            mode = EnumSource.Mode.EXCLUDE)
    void everyRoleReadsAndAllExceptViewerWrite(Role role) throws Exception {
        try (EurekaHeadFixture head = new EurekaHeadFixture(directory, new UserPerRole())) {
            String credentials = basic(role + ":pass");
            assertThat(head.send("GET", "/eureka/apps/", "Authorization", credentials).statusCode())
                    .isEqualTo(200);
            boolean reads = role == Role.VIEWER;
            for (String method : new String[] {"PUT", "DELETE"}) {
                HttpResponse<String> response =
                        head.send(method, "/eureka/apps/A/a", "Authorization", credentials);
                assertThat(response.statusCode()).isEqualTo(reads ? 403 : 404);
                assertThat(response.body()).isEqualTo(reads ? viewerDeniedMessage() : "");
            }
            HttpResponse<String> batch =
                    head.send(
                            "POST",
                            "/eureka/peerreplication/batch/",
                            "{\"replicationList\":[]}".getBytes(StandardCharsets.UTF_8),
                            "Authorization",
                            credentials);
            assertThat(batch.statusCode()).isEqualTo(reads ? 403 : 200);
        }
    }

    private static String viewerDeniedMessage() {
        return "User 'VIEWER' has role VIEWER, which is read-only; registering requires ADMIN, OPERATOR or SERVICE.";
    }

    @Test
    void missingOrWrongCredentialsGetAChallenge() throws Exception {
        try (EurekaHeadFixture head = new EurekaHeadFixture(directory, new UserPerRole())) {
            HttpResponse<String> none = head.send("GET", "/eureka/apps/");
            assertThat(none.statusCode()).isEqualTo(401);
            assertThat(none.headers().firstValue("WWW-Authenticate").orElseThrow())
                    .isEqualTo("Basic realm=\"eureka\", charset=\"UTF-8\"");
            assertThat(none.body()).isEmpty();
            assertThat(none.headers().firstValue("Content-Type")).isEmpty();
            assertThat(
                            head.send("GET", "/eureka/apps/", "Authorization", basic("ADMIN:no"))
                                    .statusCode())
                    .isEqualTo(401);
        }
    }

    @Test
    void writeWithOriginHeaderIsRejected() throws Exception {
        try (EurekaHeadFixture head = new EurekaHeadFixture(directory, Authenticator.allowAll())) {
            HttpResponse<String> response =
                    head.send("PUT", "/eureka/apps/A/a", "Origin", "http://127.0.0.1:8761");
            assertThat(response.statusCode()).isEqualTo(403);
            assertThat(response.body()).contains("web page");
        }
    }
}
