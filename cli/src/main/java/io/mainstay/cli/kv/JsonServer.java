package io.mainstay.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;

/// The JSON API of an etcd or Consul server. Uses [HttpURLConnection], because the JDK's newer client
/// fails on the trailers of etcd's error responses.
final class JsonServer {
    private static final int TIMEOUT_MS = 60_000;
    private static final int MAX_RESPONSE_BYTES = 64 << 20;
    private static final int MAX_ERROR_CHARS = 300;

    /// @param header returns `null` for a missing header
    record Response(URI uri, int status, String body, Function<String, @Nullable String> header) {}

    private final String base;
    private final @Nullable SSLSocketFactory tls;
    private final Map<String, String> headers = new HashMap<>();

    /// @param address a URL, or `HOST:PORT`
    JsonServer(String address, @Nullable SSLContext tls) {
        base =
                (address.contains("://") ? "" : tls == null ? "http://" : "https://")
                        + address.replaceFirst("/$", "");
        if (!isValid(base)) {
            throw new CliException(
                    ExitCode.USAGE,
                    "an address must be HOST:PORT, or an HTTP or HTTPS URL without credentials");
        }
        this.tls = tls == null ? null : tls.getSocketFactory();
    }

    private static boolean isValid(String url) {
        try {
            URI uri = new URI(url);
            return url.matches("https?://[^@?#]+")
                    && uri.getHost() != null
                    && uri.getPort() <= 65_535;
        } catch (URISyntaxException invalid) {
            return false;
        }
    }

    /// Sets a header of all later requests, or removes it for `null`.
    void setHeader(String name, @Nullable String value) {
        if (value != null && !value.matches("[ -~]*")) {
            throw new CliException(
                    ExitCode.USAGE, "the value for " + name + " is not printable ASCII");
        }
        headers.compute(name, (_, _) -> value);
    }

    /// Returns a response of any status.
    Response send(String method, String path, @Nullable Object body) {
        URI uri = URI.create(base + path);
        try {
            HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
            if (connection instanceof HttpsURLConnection secure && tls != null) {
                secure.setSSLSocketFactory(tls);
            }
            connection.setRequestMethod(method);
            connection.setInstanceFollowRedirects(false);
            connection.setConnectTimeout(TIMEOUT_MS);
            connection.setReadTimeout(TIMEOUT_MS);
            headers.forEach(connection::setRequestProperty);
            if (body != null) {
                connection.setRequestProperty("Content-Type", "application/json");
                connection.setDoOutput(true);
                connection.getOutputStream().write(CliJson.write(body).getBytes(UTF_8));
            }
            return new Response(
                    uri,
                    connection.getResponseCode(),
                    readBody(connection),
                    connection::getHeaderField);
        } catch (IOException e) {
            throw new CliException(
                    e instanceof SocketTimeoutException
                            ? ExitCode.TIMEOUT
                            : ExitCode.CANNOT_CONNECT,
                    "request to "
                            + base
                            + " failed: "
                            + e
                            + (base.startsWith("https:")
                                    ? "\ncheck --source-ca, and --source-keystore if the source requires a client certificate"
                                    : ""),
                    e);
        }
    }

    private static String readBody(HttpURLConnection connection) throws IOException {
        try (InputStream in =
                connection.getResponseCode() < 400
                        ? connection.getInputStream()
                        : connection.getErrorStream()) {
            byte[] body = in == null ? new byte[0] : in.readNBytes(MAX_RESPONSE_BYTES + 1);
            if (body.length > MAX_RESPONSE_BYTES) {
                throw new CliException(
                        ExitCode.FAILED,
                        "a response exceeds "
                                + MAX_RESPONSE_BYTES
                                + " bytes: import in parts with --prefix");
            }
            return new String(body, UTF_8);
        }
    }

    /// Returns the body of a response with status 200, and fails for any other.
    static @Nullable Object json(Response response) {
        if (response.status() != 200) {
            throw new CliException(
                    ExitCode.ofStatus(response.status()),
                    response.uri() + " returned " + errorOf(response));
        }
        return CliJson.parse(response.body(), "the response of " + response.uri() + " is not JSON");
    }

    static String errorOf(Response response) {
        String body = response.body().strip();
        return "status "
                + response.status()
                + ": "
                + TextTable.printableMessage(
                        body.substring(0, Math.min(body.length(), MAX_ERROR_CHARS)));
    }

    /// Returns an empty string for a missing field.
    static String text(@Nullable Object object, String path) {
        return Objects.toString(CliJson.at(object, path), "");
    }

    /// Returns the 64 bits of a signed or unsigned number, which may be quoted; 0 for a missing field.
    static long number(@Nullable Object object, String path) {
        String digits = text(object, path);
        return digits.isEmpty() ? 0 : new BigInteger(digits).longValue();
    }
}
