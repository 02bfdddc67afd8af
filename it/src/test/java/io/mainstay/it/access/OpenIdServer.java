package io.mainstay.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CaTrustLoader;
import io.mainstay.cli.CliJson;
import io.mainstay.it.ExamplePaths;
import io.mainstay.it.NodeJsProgram;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestCertificate;
import io.mainstay.testkit.TestHttp;

import org.jspecify.annotations.Nullable;

import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// npm's `oidc-provider`, as set up in `it/fixtures/oidc-provider`.
final class OpenIdServer implements AutoCloseable {
    static final String AUDIENCE = "mainstay-api";

    final String issuer;
    private final String redirectUri;
    private final @Nullable TestCertificate certificate;
    private final Process process;

    /// @param certificate `null` for http, which a browser accepts without a CA
    OpenIdServer(Path home, String redirectUri, @Nullable TestCertificate certificate)
            throws Exception {
        this.redirectUri = redirectUri;
        this.certificate = certificate;
        issuer =
                (certificate == null ? "http" : "https")
                        + "://localhost:"
                        + ReservedPorts.reserve();
        List<String> arguments = new ArrayList<>(List.of("client.js", issuer, redirectUri));
        if (certificate != null) {
            arguments.addAll(
                    List.of(certificate.certificate().toString(), certificate.key().toString()));
        }
        process =
                NodeJsProgram.install(ExamplePaths.openIdProvider(), Files.createDirectories(home))
                        .run(home.resolve("provider.log"), arguments.toArray(String[]::new));
        try {
            Conditions.awaitValue(
                    "the provider in " + home,
                    SecuredNode.DEADLINE,
                    () -> call("GET", "/jwks", ""));
        } catch (AssertionError e) {
            close();
            throw e;
        }
    }

    Map<String, String> settings() {
        return Map.of(
                "oidc.issuer",
                issuer,
                "oidc.client-id",
                "mainstay",
                "oidc.client-secret",
                "console secret",
                "oidc.audiences",
                AUDIENCE,
                "oidc.ca",
                certificate == null ? "" : certificate.certificate().toString());
    }

    private HttpClient newBrowser() {
        HttpClient.Builder client =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .cookieHandler(new CookieManager());
        if (certificate != null) {
            client.sslContext(CaTrustLoader.load("CA", certificate.certificate().toString()));
        }
        return client.build();
    }

    private static HttpResponse<String> send(HttpClient client, String method, URI url, String form)
            throws Exception {
        return client.send(
                HttpRequest.newBuilder(url)
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .method(method, HttpRequest.BodyPublishers.ofString(form))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private String call(String method, String path, String body) throws Exception {
        try (HttpClient client = newBrowser()) {
            HttpResponse<String> response = send(client, method, URI.create(issuer + path), body);
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            return response.body();
        }
    }

    void putUser(String name, String... groups) throws Exception {
        call("PUT", "/test/users/" + name, CliJson.write(List.of(groups)));
    }

    void removeUser(String name) throws Exception {
        call("DELETE", "/test/users/" + name, "");
    }

    /// Returns an access token that the client `billing` has obtained for a user.
    String userToken(String name, String audience, int seconds) throws Exception {
        return call(
                "GET",
                "/test/users/%s?audience=%s&seconds=%d".formatted(name, audience, seconds),
                "");
    }

    /// Returns the access token of the service account `billing`.
    String serviceToken() throws Exception {
        String response =
                call(
                        "POST",
                        "/token",
                        "grant_type=client_credentials&client_id=billing&client_secret=billing");
        return String.valueOf(CliJson.member(CliJson.parse(response), "access_token"));
    }

    /// Signs in as a browser would, and returns the authorization code.
    private String authorize(String url, String user) throws Exception {
        try (HttpClient browser = newBrowser()) {
            URI next = URI.create(url);
            while (!next.toString().startsWith(redirectUri)) {
                boolean isForm = next.getPath().startsWith("/interaction/");
                HttpResponse<String> response =
                        send(browser, isForm ? "POST" : "GET", next, isForm ? "login=" + user : "");
                assertThat(response.statusCode()).as(response.body()).isEqualTo(303);
                next = next.resolve(response.headers().firstValue("Location").orElseThrow());
            }
            assertThat(next.getQuery()).startsWith("code=");
            return next.getQuery().split("[=&]", -1)[1];
        }
    }

    /// Signs in at a node, and returns the session as an `Authorization` header.
    String signIn(String nodeUrl, String user) throws Exception {
        return redeem(nodeUrl, newRedemption(nodeUrl, user));
    }

    /// Returns the body of the request that redeems a new code.
    String newRedemption(String nodeUrl, String user) throws Exception {
        Object flow =
                CliJson.parse(
                        TestHttp.call(
                                        "POST",
                                        nodeUrl + "/api/v1/session/authorization",
                                        CliJson.write(Map.of("redirectUri", redirectUri)))
                                .body());
        String code = authorize(String.valueOf(CliJson.member(flow, "url")), user);
        return "{\"code\":\"%s\",\"verifier\":\"%s\",\"redirectUri\":\"%s\"}"
                .formatted(code, CliJson.member(flow, "verifier"), redirectUri);
    }

    String redeem(String nodeUrl, String redemption) throws Exception {
        try (HttpClient client = newBrowser()) {
            HttpResponse<String> response =
                    client.send(
                            HttpRequest.newBuilder(URI.create(nodeUrl + "/api/v1/session/code"))
                                    .POST(HttpRequest.BodyPublishers.ofString(redemption))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            return "Bearer "
                    + response.headers()
                            .firstValue("Set-Cookie")
                            .orElseThrow()
                            .split("[=;]", -1)[1];
        }
    }

    /// @param signal `STOP` or `CONT`
    void signal(String signal) throws Exception {
        new ProcessBuilder("kill", "-" + signal, "" + process.pid()).start().waitFor();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
