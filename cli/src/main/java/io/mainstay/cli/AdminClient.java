package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/// HTTP client for the admin API of one node. Every failure is a [CliException] with the matching
/// exit code.
public final class AdminClient {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    /// Max wait for the start of a streamed response.
    private static final Duration STREAM_START_TIMEOUT = Duration.ofMinutes(2);

    /// Servers close idle connections, so only a recently used one is reused.
    private static final long MAX_IDLE_NANOS = 1_000_000_000L;

    private final URI server;
    private final @Nullable String authorization;
    private final @Nullable SSLContext sslContext;
    private final Duration timeout;

    /// The connection of the last request, if it can be reused.
    private final AtomicReference<@Nullable IdleConnection> idle = new AtomicReference<>();

    private volatile @Nullable String namespace;

    private record IdleConnection(AdminHttpConnection connection, long sinceNanos) {}

    /// @param authorization the `Authorization` header value, or null for none
    /// @param sslContext the trusted CAs for an https node; null for the JDK's defaults
    /// @param timeout max wait for one response
    public AdminClient(
            URI server,
            @Nullable String authorization,
            @Nullable SSLContext sslContext,
            Duration timeout) {
        this.server = server;
        this.authorization = authorization;
        this.sslContext = sslContext;
        this.timeout = timeout;
    }

    /// Returns a client of the same node that logs in as another user.
    public AdminClient withLogin(String user, String password) {
        return new AdminClient(server, basicAuthorization(user, password), sslContext, timeout);
    }

    static String basicAuthorization(String user, String password) {
        String pair = user + ":" + password;
        return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
    }

    /// TLS gets the full timeout, because the handshake is slow in a cold JVM.
    private static Duration connectTimeout(URI server, Duration timeout) {
        boolean tls = "https".equals(server.getScheme());
        return tls || timeout.compareTo(CONNECT_TIMEOUT) < 0 ? timeout : CONNECT_TIMEOUT;
    }

    /// URL-encodes a name as one path segment.
    public static String encodeSegment(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /// Adds the query parameter `namespace` to all later requests.
    ///
    /// @param selected null for the user's home
    void selectNamespace(@Nullable String selected) {
        namespace = selected;
    }

    public @Nullable Object get(String path) {
        return call("GET", path, null);
    }

    /// Like [#get], but returns null if the resource does not exist.
    public @Nullable Object find(String path) {
        try {
            return get(path);
        } catch (CliException failure) {
            if (failure.exitCode() == ExitCode.NOT_FOUND) {
                return null;
            }
            throw failure;
        }
    }

    /// Returns the `Authorization` header, for a request to another listener of the same node.
    public @Nullable String authorization() {
        return authorization;
    }

    public @Nullable SSLContext sslContext() {
        return sslContext;
    }

    /// A response body and its `ETag`, which is null if the node sends none.
    record Versioned(@Nullable Object body, @Nullable String etag) {}

    Versioned getVersioned(String path) {
        return exchange("GET", path, null);
    }

    /// Like [#put], but fails with [ExitCode#CONFLICT] unless the resource has this `ETag`.
    @Nullable Object putIfMatch(String path, @Nullable Object body, String etag) {
        return call("PUT", path, body, "If-Match", etag);
    }

    public @Nullable Object put(String path, @Nullable Object body) {
        return call("PUT", path, body);
    }

    /// Like [#put], but fails with [ExitCode#CONFLICT] if the resource already exists.
    public @Nullable Object create(String path, @Nullable Object body) {
        return call("PUT", path, body, "If-None-Match", "*");
    }

    /// Like [#create(String, Object)], but the conflict names a command instead of an HTTP header.
    ///
    /// @param description names the resource in the error
    /// @param alternative the command that changes the existing resource
    public @Nullable Object create(
            String path, @Nullable Object body, String description, String alternative) {
        try {
            return create(path, body);
        } catch (CliException failure) {
            throw failure.exitCode() == ExitCode.CONFLICT
                            && !failure.errorCode().equals("LAST_ADMIN")
                    ? Existence.conflict(description, alternative)
                    : failure;
        }
    }

    public @Nullable Object post(String path, @Nullable Object body) {
        return call("POST", path, body);
    }

    /// Posts the bytes of a file unchanged.
    public @Nullable Object postBytes(String path, byte[] file) {
        return call("POST", path, file);
    }

    public @Nullable Object delete(String path) {
        return call("DELETE", path, null);
    }

    private @Nullable Object call(
            String method, String path, @Nullable Object body, String... headers) {
        return exchange(method, path, body, headers).body();
    }

    private Versioned exchange(
            String method, String path, @Nullable Object body, String... headers) {
        String type = body instanceof byte[] ? "application/octet-stream" : "application/json";
        byte[] bytes =
                switch (body) {
                    case null -> new byte[0];
                    case byte[] file -> file;
                    default -> CliJson.write(body).getBytes(StandardCharsets.UTF_8);
                };
        List<String> lines = new ArrayList<>(List.of(headers));
        if (body != null) {
            lines.addAll(List.of("Content-Type", type));
        }
        PendingResponse pending = send(method, path, lines, bytes, timeout);
        String response = pending.readBody(timeout);
        if (pending.response.status() >= 300) {
            throw toRejection(pending.response.status(), response);
        }
        return new Versioned(
                response.isBlank() ? null : CliJson.parse(response), pending.response.etag());
    }

    /// Opens a streamed response body. The caller reads and closes it.
    public InputStream stream(String path) {
        return stream(path, STREAM_START_TIMEOUT);
    }

    InputStream stream(String path, Duration startTimeout) {
        return open(path, List.of(), startTimeout);
    }

    private InputStream open(String path, List<String> headers, Duration responseTimeout) {
        PendingResponse pending = send("GET", path, headers, new byte[0], responseTimeout);
        if (pending.response.status() >= 300) {
            throw toRejection(pending.response.status(), pending.readBody(responseTimeout));
        }
        try {
            pending.connection.disableReadTimeout();
        } catch (IOException cause) {
            throw toCliException(cause, responseTimeout);
        }
        return pending.response.body();
    }

    /// Calls `event` with the data of each server-sent event, until it returns false or the node
    /// closes the stream.
    public void streamEvents(String path, Predicate<String> event) {
        InputStream body = open(path, List.of("Accept", "text/event-stream"), timeout);
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
            StringBuilder data = new StringBuilder();
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith("data:")) {
                    data.append(line, 5, line.length());
                } else if (line.isEmpty() && !data.isEmpty()) {
                    if (!event.test(data.toString().strip())) {
                        return;
                    }
                    data.setLength(0);
                }
            }
        } catch (IOException cause) {
            throw new CliException(
                    ExitCode.CANNOT_CONNECT, server + " closed the event stream", cause);
        }
    }

    /// A response whose body is still unread, and its connection.
    private final class PendingResponse {

        private final AdminHttpConnection connection;
        private final AdminHttpConnection.HttpResponse response;

        private PendingResponse(
                AdminHttpConnection connection, AdminHttpConnection.HttpResponse response) {
            this.connection = connection;
            this.response = response;
        }

        /// Reads the whole body, then keeps the connection for the next request if it is reusable.
        private String readBody(Duration responseTimeout) {
            try {
                String text = new String(response.body().readAllBytes(), StandardCharsets.UTF_8);
                if (response.keepAlive() && response.body().isConnectionReusable()) {
                    idle.set(new IdleConnection(connection, System.nanoTime()));
                } else {
                    connection.close();
                }
                return text;
            } catch (IOException cause) {
                connection.close();
                throw toCliException(cause, responseTimeout);
            }
        }
    }

    private PendingResponse send(
            String method,
            String path,
            List<String> headers,
            byte[] body,
            Duration responseTimeout) {
        String head = requestHead(method, path, headers, body.length);
        AdminHttpConnection connection = acquireConnection();
        try {
            return new PendingResponse(
                    connection, connection.exchange(head, body, responseTimeout));
        } catch (IOException cause) {
            connection.close();
            if ("http".equals(server.getScheme())
                    && !connection.hasReceivedText()
                    && !(cause instanceof SocketTimeoutException)
                    && AdminHttpConnection.speaksTls(server, timeout)) {
                throw new CliException(
                        ExitCode.CANNOT_CONNECT,
                        "%s requires TLS: use --server https://%s (or MAINSTAY_SERVER), and --ca for a private CA."
                                .formatted(server, server.getRawAuthority().replaceAll(".*@", "")),
                        cause);
            }
            throw toCliException(cause, responseTimeout);
        }
    }

    private AdminHttpConnection acquireConnection() {
        IdleConnection last = idle.getAndSet(null);
        if (last != null) {
            if (System.nanoTime() - last.sinceNanos < MAX_IDLE_NANOS) {
                return last.connection;
            }
            last.connection.close();
        }
        try {
            return AdminHttpConnection.open(server, sslContext, connectTimeout(server, timeout));
        } catch (SSLException untrusted) {
            throw toCliException(untrusted, timeout);
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.CANNOT_CONNECT,
                    "cannot connect to "
                            + server
                            + ": is a node running there? Start one with 'mainstay start', or select another with --server; 'mainstay server list' shows the default server.",
                    e);
        }
    }

    private String requestHead(String method, String path, List<String> headers, int length) {
        URI address = URI.create(URI.create(server + "/api/v1" + path).toASCIIString());
        String query = address.getRawQuery();
        String selected = namespace;
        if (selected != null) {
            query =
                    (query == null || query.isEmpty() ? "" : query + "&")
                            + "namespace="
                            + encodeSegment(selected);
        }
        StringBuilder head = new StringBuilder(method).append(' ').append(address.getRawPath());
        head.append(query == null ? "" : "?" + query).append(" HTTP/1.1\r\n");
        int port = address.getPort();
        appendHeader(head, "Host", address.getHost() + (port < 0 ? "" : ":" + port));
        appendHeader(head, "User-Agent", "mainstay");
        if (length > 0 || !method.equals("GET")) {
            appendHeader(head, "Content-Length", "" + length);
        }
        for (int i = 0; i < headers.size(); i += 2) {
            appendHeader(head, headers.get(i), headers.get(i + 1));
        }
        if (authorization != null) {
            if (!authorization.chars().allMatch(c -> c >= ' ' && c < 127)) {
                throw new CliException(
                        ExitCode.USAGE,
                        "--token contains invalid characters (allowed: printable ASCII)");
            }
            appendHeader(head, "Authorization", authorization);
        }
        return head.append("\r\n").toString();
    }

    private static void appendHeader(StringBuilder head, String name, String value) {
        head.append(name).append(": ").append(value).append("\r\n");
    }

    /// @param appliedTimeout the timeout of the operation that failed
    private CliException toCliException(IOException cause, Duration appliedTimeout) {
        return switch (cause) {
            case SocketTimeoutException e ->
                    new CliException(
                            ExitCode.TIMEOUT,
                            server + " did not respond within " + appliedTimeout.toMillis() + " ms",
                            e);
            case SSLException e ->
                    new CliException(
                            ExitCode.CANNOT_CONNECT,
                            server
                                    + " is not trusted: "
                                    + e.getMessage()
                                    + ". Pass its CA certificate with --ca (or MAINSTAY_CA), and use a host name that its certificate lists.",
                            e);
            default ->
                    new CliException(
                            ExitCode.CANNOT_CONNECT,
                            "connection to " + server + " failed: " + cause.getMessage(),
                            cause);
        };
    }

    private CliException toRejection(int status, String body) {
        String message = TextTable.text(errorMessage(status, body));
        String hint =
                status == 401
                        ? " Pass --token (or MAINSTAY_TOKEN), or --user with MAINSTAY_PASSWORD. With single sign-on, run 'mainstay server login'."
                        : "";
        return new CliException(ExitCode.ofStatus(status), message + hint, errorCode(body));
    }

    private static String errorCode(String body) {
        try {
            return CliJson.member(CliJson.parse(body), "code") instanceof String code ? code : "";
        } catch (CliException notJson) {
            return "";
        }
    }

    private String errorMessage(int status, String body) {
        try {
            Object response = body.startsWith("{") ? CliJson.parse(body) : null;
            for (String name : new String[] {"message", "detail", "error", "title"}) {
                if (CliJson.member(response, name) instanceof String text && !text.isBlank()) {
                    return CliJson.member(response, "allowed") instanceof String allowed
                                    && !allowed.isBlank()
                            ? text + "; allowed: " + allowed
                            : text;
                }
            }
        } catch (CliException notJson) {
            // The body is not JSON, so only the status can be reported.
            return server + " responded with status " + status + " and an unreadable body";
        }
        return server + " responded with status " + status;
    }
}
