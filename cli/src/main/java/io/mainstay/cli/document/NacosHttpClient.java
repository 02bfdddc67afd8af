package io.mainstay.cli.document;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/// Sends requests to a Nacos server, and logs in again when its token has expired. Error messages
/// have neither the query, which holds the token, nor the response, which may hold a content.
final class NacosHttpClient implements AutoCloseable {

    private static final int TIMEOUT_SECONDS = 30;
    private static final int MAX_RESPONSE_BYTES = 64 << 20;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final URI base;
    private final Map<String, String> credentials;
    private String token = "";

    /// @param base includes the context path
    /// @param credentials `username` and `password`; empty if the server has no users
    NacosHttpClient(URI base, Map<String, String> credentials) {
        this.base = base;
        this.credentials = credentials;
    }

    /// Returns a response of any status.
    HttpResponse<String> send(
            String method, String path, Map<String, String> parameters, String... headers) {
        if (credentials.isEmpty() || !token.isEmpty()) {
            HttpResponse<String> response = exchange(method, path, parameters, headers);
            if (credentials.isEmpty() || !isDenied(response)) {
                return response;
            }
        }
        logIn();
        return exchange(method, path, parameters, headers);
    }

    private void logIn() {
        token = "";
        HttpResponse<String> response = exchange("POST", "/v3/auth/user/login", credentials);
        if (response.statusCode() != 200) {
            HttpResponse<String> older = exchange("POST", "/v1/auth/users/login", credentials);
            response = older.statusCode() == 200 || !isDenied(response) ? older : response;
        }
        token = String.valueOf(CliJson.member(json(response), "accessToken"));
    }

    private HttpResponse<String> exchange(
            String method, String path, Map<String, String> parameters, String... headers) {
        String form =
                parameters.entrySet().stream()
                        .map(
                                each ->
                                        each.getKey()
                                                + "="
                                                + AdminClient.encodeSegment(each.getValue()))
                        .collect(Collectors.joining("&"));
        boolean isPost = method.equals("POST");
        String query =
                (token.isEmpty() ? "" : "accessToken=" + AdminClient.encodeSegment(token) + "&")
                        + (isPost ? "" : form);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + path + "?" + query));
        if (isPost) {
            request.header("Content-Type", "application/x-www-form-urlencoded;charset=UTF-8")
                    .POST(HttpRequest.BodyPublishers.ofString(form));
        }
        if (headers.length > 0) {
            request.headers(headers);
        }
        var pending =
                http.sendAsync(
                        request.build(),
                        HttpResponse.BodyHandlers.limiting(
                                HttpResponse.BodyHandlers.ofString(UTF_8), MAX_RESPONSE_BYTES));
        try {
            return pending.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException failure) {
            throw new CliException(
                    ExitCode.CANNOT_CONNECT,
                    "connection to Nacos at " + base + " failed: " + failure.getCause(),
                    failure);
        } catch (TimeoutException late) {
            pending.cancel(true);
            throw new CliException(
                    ExitCode.TIMEOUT,
                    "no response from Nacos at " + base + " within " + TIMEOUT_SECONDS + " s",
                    late);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new CliException(ExitCode.INTERRUPTED, "interrupted", interrupted);
        }
    }

    static boolean isDenied(HttpResponse<String> response) {
        return response.statusCode() == 401 || response.statusCode() == 403;
    }

    /// Returns the body of a response with status 200, and fails for any other.
    static String text(HttpResponse<String> response) {
        if (response.statusCode() != 200) {
            throw failure(response, "status " + response.statusCode());
        }
        return response.body();
    }

    /// Returns the JSON of a successful response without its envelope; `null` if it is empty.
    static @Nullable Object json(HttpResponse<String> response) {
        Object body =
                CliJson.parse(
                        text(response),
                        "the response is not JSON: is this the server port of Nacos, usually 8848?");
        if (CliJson.member(body, "code") instanceof Integer code) {
            if (code != 0 && code != 200) {
                throw failure(response, "code " + code);
            }
            return CliJson.member(body, "data");
        }
        return body;
    }

    private static CliException failure(HttpResponse<String> response, String result) {
        String message =
                "request to Nacos failed: %s %s returned %s"
                        .formatted(response.request().method(), response.uri().getPath(), result);
        return isDenied(response)
                ? new CliException(
                        ExitCode.AUTH,
                        message + ". Pass an administrator as --nacos-user, with NACOS_PASSWORD")
                : new CliException(ExitCode.FAILED, message);
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
