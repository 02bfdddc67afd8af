package io.mainstay.head.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.access.api.Role;
import io.mainstay.access.api.UserSecret;
import io.mainstay.common.Result;
import io.mainstay.head.http.AdminFixture.Response;
import io.mainstay.head.web.PublicUrl;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Sends requests as a TLS-terminating proxy in front of a loopback node would.
class ProxiedConsoleTest {

    private static final String ORIGIN = "https://mainstay.example";
    private static final String SIGN_IN =
            "{\"user\":\"%s\",\"password\":\"" + AdminFixture.ROOT_PASSWORD + "\"}";

    @TempDir Path directory;

    private AdminFixture api;

    @BeforeEach
    void open() throws Exception {
        api = new AdminFixture(directory, true, PublicUrl.parse(ORIGIN));
        CompletableFuture<Result<Long>> made = new CompletableFuture<>();
        api.access.putUser("root", Role.ADMIN, AdminFixture.ROOT_PASSWORD, made::complete);
        assertThat(made.get(60, TimeUnit.SECONDS)).isInstanceOf(Result.Applied.class);
    }

    @AfterEach
    void close() throws Exception {
        api.close();
    }

    /// `Host` is the node's own address here, as with a proxy that rewrites it.
    @Test
    void onlyThePublicOriginCanSignInAndWrite() throws Exception {
        Response in = api.send("POST", "/session", SIGN_IN.formatted("root"), "Origin", ORIGIN);
        assertThat(in.status()).isEqualTo(200);
        assertThat(in.header("Set-Cookie")).contains("Secure", "HTTPOnly");
        String cookie = in.header("Set-Cookie").split(";")[0];
        String change = "/registry/protection?enabled=true";
        String[] page = {"Cookie", cookie, "X-Mainstay-Console", "1", "Origin", ORIGIN};
        assertThat(api.put(change, "", page).status()).isEqualTo(200);
        for (String other : List.of("http://mainstay.example", "https://evil.example")) {
            page[5] = other;
            assertThat(api.put(change, "", page).code()).as(other).isEqualTo("cross-site");
        }
    }

    /// Without TLS, a browser would not send a Secure cookie.
    @Test
    void clientBypassingProxyGetsUsableCookie() throws Exception {
        Response in = api.send("POST", "/session", SIGN_IN.formatted("root"), "Origin", api.base());
        assertThat(in.status()).isEqualTo(200);
        assertThat(in.header("Set-Cookie")).doesNotContain("Secure");
    }

    @ParameterizedTest
    @CsvSource({
        "mainstay.example, 401",
        "MAINSTAY.example:443, 401",
        "mainstay.example:8700, 403",
        "evil.example, 403"
    })
    void onlyThePublicHostIsAccepted(String host, int status) throws Exception {
        assertThat(api.raw("GET /api/v1/overview HTTP/1.1\r\nHost: " + host + "\r\n\r\n"))
                .contains(" " + status + " ");
    }

    /// Behind a proxy all clients appear local, and guest's password is well known.
    @Test
    void guestIsRejected() throws Exception {
        CompletableFuture<Result<Long>> made = new CompletableFuture<>();
        api.access.putTaggedUser(
                "guest",
                List.of("administrator"),
                new UserSecret.Password(AdminFixture.ROOT_PASSWORD),
                made::complete);
        made.get(60, TimeUnit.SECONDS);
        assertThat(
                        api.send("POST", "/session", SIGN_IN.formatted("guest"), "Origin", ORIGIN)
                                .status())
                .isEqualTo(401);
        assertThat(api.get("/overview", AdminFixture.as("guest")).status()).isEqualTo(401);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"mainstay.example", "ftp://a", "https://", "https://a:b@c", "https://a/?x"})
    void invalidPublicUrlIsRejected(String text) {
        assertThatThrownBy(() -> PublicUrl.parse(text))
                .hasMessageContaining("URL such as https://");
    }
}
