package io.mainstay.head.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Base64;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Tests client authentication by API key, password or signature, and role-based authorization.
class ClientAuthenticationTest {

    /// A self-signed certificate for `CN=ann`.
    private static final String CERTIFICATE =
            "MIIBdDCCARmgAwIBAgIUMHsZ5O43+9EkHRo/lTdIE4ZhmRkwCgYIKoZIzj0EAwIwDjEMMAoGA1UEAwwDYW5uMCAXDTI2MTIyMzIwNTQwNFoYDzIxMjYxMTI5MjA1NDA0WjAOMQwwCgYDVQQDDANhbm4wWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAQvWB5ZidT/W5G3R3q4GLOQx9tHXGlGxMzpOrx6yJrFmAMaALcuwwrmQnAUVlchb3xf6yWiTNubqPN2SNqB3pjYo1MwUTAdBgNVHQ4EFgQUejEosw+khkhG3Gpvn9DHPWoXZGQwHwYDVR0jBBgwFoAUejEosw+khkhG3Gpvn9DHPWoXZGQwDwYDVR0TAQH/BAUwAwEB/zAKBggqhkjOPQQDAgNJADBGAiEAmAiP/G8gTdXOdrHi51+E+t9zK7ZzZYp5KrEAfRweAZYCIQCJvmxAhYkylb0M2GpeULZklDXl0s64CPqzz84fLAzpNA==";

    @TempDir Path directory;
    private GatewayFixture gateway;
    private ScriptedService echo;

    @BeforeEach
    void open() throws IOException {
        echo = ScriptedService.echo();
        gateway =
                new GatewayFixture(directory)
                        .setting("clients.Ann-1.api-key", "k1")
                        .setting("clients.Ann-1.roles", "buyer, admin")
                        .setting("clients.bob.password", "pass:word")
                        .setting("clients.bob.secret", "s3")
                        .route(
                                "admin",
                                echo.url(),
                                "Path=/admin/**",
                                "RequireClient=key, basic",
                                "RequireRole=admin, root")
                        .route("signed", echo.url(), "Path=/signed", "RequireClient=signature")
                        .route(
                                "all",
                                echo.url(),
                                "RequireClient",
                                "SetRequestHeader=X-User, {caller}");
    }

    @AfterEach
    void close() throws IOException {
        gateway.close();
        echo.close();
    }

    private String get(String path, String... fields) throws IOException {
        return gateway.sendAndRead(
                "GET "
                        + path
                        + " HTTP/1.1\r\nHost: a\r\n"
                        + String.join("\r\n", fields)
                        + (fields.length == 0 ? "" : "\r\n")
                        + "\r\n",
                1);
    }

    private static String basic(String pair) {
        return "Authorization: Basic "
                + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void apiKeyOrPasswordAuthenticatesAndTheServiceReceivesTheUser() throws Exception {
        assertThat(get("/x")).startsWith("HTTP/1.1 401").contains("client-missing", "Basic realm");
        assertThat(get("/x", "X-API-Key: k2")).startsWith("HTTP/1.1 401").contains("client-bad");
        assertThat(get("/x", basic("bob:pass"))).startsWith("HTTP/1.1 401");
        assertThat(get("/x", basic("Ann-1:"))).startsWith("HTTP/1.1 401");
        assertThat(get("/x", "Authorization: Basic !")).startsWith("HTTP/1.1 401");
        assertThat(echo.heads()).isEmpty();

        assertThat(get("/x", "X-API-Key: k1", "X-User: root")).startsWith("HTTP/1.1 200");
        assertThat(echo.heads().getLast()).contains("X-User: Ann-1").doesNotContain("root");
        assertThat(get("/x", basic("bob:pass:word"))).startsWith("HTTP/1.1 200");
        assertThat(echo.heads().getLast()).contains("X-User: bob");
    }

    @Test
    void routeRequiresRoles() throws Exception {
        assertThat(get("/admin/x", "X-API-Key: k1")).startsWith("HTTP/1.1 200");
        assertThat(get("/admin/x", basic("bob:pass:word")))
                .startsWith("HTTP/1.1 403")
                .contains("admin or root");
    }

    @Test
    void signatureCoversTheBody() throws Exception {
        String body = "hello";
        assertThat(signed("s3", body, body, 0)).startsWith("HTTP/1.1 200").endsWith("hello");
        assertThat(signed("s4", body, body, 0)).contains("request signature is invalid");
        assertThat(signed("s3", body, "jello", 0))
                .contains("Digest header does not match the request body");
        assertThat(signed("s3", body, body, 600)).contains("five minutes");
        assertThat(get("/signed", basic("bob:pass:word"))).startsWith("HTTP/1.1 401");
        assertThat(
                        get(
                                "/signed",
                                "Authorization: Signature keyId=\"bob\",algorithm=\"none\",signature=\"\""))
                .startsWith("HTTP/1.1 401");
        assertThat(echo.heads()).hasSize(1);
    }

    /// Sends the body after the head, like a client that waits for `100 Continue`.
    private String signed(String secret, String body, String sent, int agoSeconds)
            throws Exception {
        String date =
                DateTimeFormatter.RFC_1123_DATE_TIME.format(
                        ZonedDateTime.now(ZoneOffset.UTC).minusSeconds(agoSeconds));
        String digest =
                "SHA-256="
                        + Base64.getEncoder()
                                .encodeToString(
                                        MessageDigest.getInstance("SHA-256")
                                                .digest(body.getBytes(StandardCharsets.UTF_8)));
        String text = "(request-target): post /signed\ndate: " + date + "\ndigest: " + digest;
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
        String signature =
                Base64.getEncoder()
                        .encodeToString(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
        String head =
                "POST /signed HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 5\r\nDate: "
                        + date
                        + "\r\nDigest: "
                        + digest
                        + "\r\nAuthorization: Signature keyId=\"bob\",algorithm=\"hmac-sha256\",headers=\"(request-target) date digest\",signature=\""
                        + signature
                        + "\"\r\n\r\n";
        try (var client = gateway.connect()) {
            client.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
            String first = GatewayFixture.read(client, 1);
            if (!first.startsWith("HTTP/1.1 100")) {
                return first;
            }
            client.getOutputStream().write(sent.getBytes(StandardCharsets.US_ASCII));
            return GatewayFixture.read(client, 1);
        }
    }

    @Test
    void trustedProxyMayForwardAClientCertificate() throws Exception {
        String header = "Client-Cert: :" + CERTIFICATE + ":";
        assertThat(get("/x", header)).startsWith("HTTP/1.1 401").contains("client-missing");
        assertThat(get("/x", header, "X-API-Key: k1")).startsWith("HTTP/1.1 200");
        assertThat(echo.heads().getLast()).doesNotContain("Client-Cert");
        gateway.close();
        gateway =
                new GatewayFixture(directory)
                        .setting("trusted-proxies", "127\\..*")
                        .setting("clients.boss.certificate", "CN=ann")
                        .route(
                                "all",
                                echo.url(),
                                "RequireClient=certificate",
                                "SetRequestHeader=X-User, {caller}");
        assertThat(get("/x", header)).startsWith("HTTP/1.1 200");
        assertThat(echo.heads().getLast()).contains("X-User: boss", header);
        assertThat(get("/x", "Client-Cert: :bm9uZQ==:")).contains("client-missing");
    }
}
