package io.mainstay.server.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.mainstay.common.setting.SettingValues;
import io.mainstay.platform.Clock;
import io.mainstay.platform.ObjectStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/// The client against a mock of S3 and of AWS's credential services, all on one loopback port.
class S3ObjectStoreTest {

    private static final String EXPIRY = "2999-01-01T00:00:00Z";

    @TempDir Path directory;

    private final Queue<Integer> failures = new ConcurrentLinkedQueue<>();
    private final List<Headers> puts = new CopyOnWriteArrayList<>();
    private final List<String> properties = new ArrayList<>();
    private HttpServer mock;
    private String url;
    private long sleptMs;

    @BeforeEach
    void start() throws IOException {
        mock = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        mock.createContext("/", this::respond);
        mock.start();
        url = "http://127.0.0.1:" + mock.getAddress().getPort();
        set("aws.ec2MetadataServiceEndpoint", url);
        set("aws.containerCredentialsFullUri", url + "/container");
        set("aws.endpointUrlSts", url);
        set("aws.roleArn", "arn:aws:iam::123456789012:role/node");
        set(
                "aws.webIdentityTokenFile",
                Files.writeString(directory.resolve("token"), "jwt").toString());
        set("aws.configFile", directory.resolve("none").toString());
        set("aws.sharedCredentialsFile", writeProfile("profile").toString());
    }

    private Path writeProfile(String key) throws IOException {
        return Files.writeString(
                directory.resolve("credentials"),
                "[default]\r\naws_access_key_id=%s\r\naws_secret_access_key=s\r\naws_session_token=session\r\n"
                        .formatted(key));
    }

    private void set(String property, String value) {
        properties.add(property);
        System.setProperty(property, value);
    }

    @AfterEach
    void stop() {
        properties.forEach(System::clearProperty);
        mock.stop(0);
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            String request = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            int status = 200;
            String body = "role";
            if (path.startsWith("/bucket/")) {
                puts.add(exchange.getRequestHeaders());
                status = Objects.requireNonNullElse(failures.poll(), 200);
            } else if ((request + exchange.getRequestURI()).contains("WebIdentityToken=jwt")) {
                body =
                        "<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>web-identity</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>session</SessionToken><Expiration>%s</Expiration></Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>"
                                .formatted(EXPIRY);
            } else if (path.equals("/container") || path.endsWith("/role")) {
                body =
                        "{\"AccessKeyId\":\"%s\",\"SecretAccessKey\":\"s\",\"Token\":\"session\",\"Expiration\":\"%s\"}"
                                .formatted(
                                        path.equals("/container") ? "container" : "instance",
                                        EXPIRY);
            }
            exchange.sendResponseHeaders(status, body.length());
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }

    private S3ObjectStore open(String source) {
        Map<String, String> values =
                new HashMap<>(
                        Map.of(
                                "object-store.endpoint",
                                url,
                                "object-store.bucket",
                                "bucket",
                                "object-store.credentials",
                                source));
        if (source.equals("static")) {
            values.putAll(Map.of("object-store.access-key", "a", "object-store.secret-key", "s"));
        }
        SettingValues settings = SettingValues.of(ObjectStoreSettings.ALL, values);
        assertThat(ObjectStoreSettings.check(settings)).isEmpty();
        return ObjectStoreSettings.open(settings).orElseThrow();
    }

    private ObjectStore retrying(ObjectStore store) {
        Clock clock =
                new Clock() {
                    @Override
                    public long wallMs() {
                        return sleptMs;
                    }

                    @Override
                    public long nanoTime() {
                        return sleptMs * 1_000_000;
                    }
                };
        return new RetryingObjectStore(store, clock, new SplittableRandom(1), ms -> sleptMs += ms);
    }

    @Test
    void throttledUploadsAreRetriedWithTheirChecksum() throws IOException {
        failures.addAll(List.of(503, 503, 429, 408, 500, 503, 429));
        try (S3ObjectStore store = open("static")) {
            retrying(store).put("a", "abc".getBytes(UTF_8));
        }

        assertThat(puts)
                .hasSize(8)
                .allSatisfy(
                        put ->
                                assertThat(put.getFirst("Content-MD5"))
                                        .isEqualTo("kAFQmDzST7DWlj99KOF/cg=="));
        assertThat(sleptMs).isBetween(350L, 700L);
    }

    @Test
    void aRejectionIsNotRetriedAndAnOutageOnlyForAWhile() {
        try (S3ObjectStore store = open("static")) {
            failures.add(403);
            assertThatIOException()
                    .isThrownBy(() -> retrying(store).put("a", new byte[1]))
                    .withMessageContaining("403");
            assertThat(puts).hasSize(1);

            failures.addAll(Collections.nCopies(1_000, 503));
            assertThatIOException()
                    .isThrownBy(() -> retrying(store).put("a", new byte[1]))
                    .withMessageContaining("503");
            assertThat(sleptMs).isBetween(120_000L, 130_000L);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"profile", "web-identity", "container", "instance"})
    void theChosenSourceSignsTheRequest(String source) throws IOException {
        try (S3ObjectStore store = open(source)) {
            store.put("a", new byte[1]);
        }

        assertThat(puts.getFirst().getFirst("Authorization"))
                .contains("Credential=" + source + "/");
        assertThat(puts.getFirst().getFirst("x-amz-security-token")).isEqualTo("session");
    }

    @Test
    void aSourceWithoutCredentialsIsNamedAndHasNoFallback() throws IOException {
        Files.writeString(directory.resolve("credentials"), "");
        try (S3ObjectStore store = open("profile")) {
            assertThatIOException()
                    .isThrownBy(() -> store.put("a", new byte[1]))
                    .withMessageContaining("source 'profile'");
        }
        assertThat(puts).isEmpty();
    }
}
