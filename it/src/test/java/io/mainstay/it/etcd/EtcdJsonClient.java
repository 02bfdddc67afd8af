package io.mainstay.it.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.testkit.TestNode;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/// Calls the JSON gateway. In a request, `'` stands for a quote and `<text>` for base64.
///
/// @param headers alternating names and values
public record EtcdJsonClient(String url, Duration timeout, List<String> headers) {

    public static final String ENABLED = "etcd.enabled=true";
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final Pattern BYTES = Pattern.compile("<([^>]*)>");
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    public static EtcdJsonClient of(TestNode node) {
        return at("http://" + node.address() + ":" + node.port("etcd"));
    }

    static EtcdJsonClient at(String url) {
        return new EtcdJsonClient(url, TIMEOUT, List.of());
    }

    EtcdJsonClient withHeaders(String... pairs) {
        return new EtcdJsonClient(url, timeout, List.of(pairs));
    }

    public EtcdJsonClient withTimeout(Duration newTimeout) {
        return new EtcdJsonClient(url, newTimeout, headers);
    }

    public static String json(String request) {
        return BYTES.matcher(request.replace('\'', '"'))
                .replaceAll(
                        found ->
                                '"'
                                        + Base64.getEncoder()
                                                .encodeToString(found.group(1).getBytes(UTF_8))
                                        + '"');
    }

    public static String text(JsonNode bytes) {
        return new String(Base64.getDecoder().decode(bytes.asString("")), UTF_8);
    }

    private HttpRequest post(String path, String request, Object... arguments) {
        var builder =
                HttpRequest.newBuilder(URI.create(url + "/v3/" + path))
                        .timeout(timeout)
                        .POST(
                                HttpRequest.BodyPublishers.ofString(
                                        json(request.formatted(arguments))));
        return (headers.isEmpty() ? builder : builder.headers(headers.toArray(String[]::new)))
                .build();
    }

    /// Returns the response or the error, with the further field `status`.
    public ObjectNode call(String path, String request, Object... arguments)
            throws IOException, InterruptedException {
        return parse(
                HTTP.send(post(path, request, arguments), HttpResponse.BodyHandlers.ofString()));
    }

    CompletableFuture<ObjectNode> callAsync(String path, String request) {
        return HTTP.sendAsync(post(path, request), HttpResponse.BodyHandlers.ofString())
                .thenApply(EtcdJsonClient::parse);
    }

    private static ObjectNode parse(HttpResponse<String> response) {
        return ((ObjectNode) JsonMapper.shared().readTree(response.body()))
                .put("status", response.statusCode());
    }

    /// Like [#call], but throws for an error.
    public JsonNode ok(String path, String request, Object... arguments)
            throws IOException, InterruptedException {
        JsonNode response = call(path, request, arguments);
        if (response.has("error")) {
            throw new IOException(response.toString());
        }
        return response;
    }

    /// Returns the revision.
    public long put(String key, String value) throws IOException, InterruptedException {
        return ok("kv/put", "{'key':<%s>,'value':<%s>}", key, value)
                .at("/header/revision")
                .asLong();
    }

    /// Returns a missing node if the key does not exist.
    public JsonNode get(String key) throws IOException, InterruptedException {
        return ok("kv/range", "{'key':<%s>}", key).at("/kvs/0");
    }

    public MessageStream stream(String path, String request, Object... arguments)
            throws IOException, InterruptedException {
        return new MessageStream(
                HTTP.send(post(path, request, arguments), HttpResponse.BodyHandlers.ofInputStream())
                        .body(),
                timeout);
    }

    /// The responses of a streaming call.
    public static final class MessageStream implements AutoCloseable {
        private final InputStream body;
        private final BufferedReader lines;
        private final Duration timeout;

        MessageStream(InputStream body, Duration timeout) {
            this.body = body;
            this.lines = new BufferedReader(new InputStreamReader(body, UTF_8));
            this.timeout = timeout;
        }

        /// Returns the next result, and throws for an error or the end.
        public JsonNode next() throws Exception {
            FutureTask<String> read = new FutureTask<>(lines::readLine);
            Thread.startVirtualThread(read);
            String line = read.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (line == null || !line.startsWith("{\"result\"")) {
                throw new IOException("The stream has ended: " + line);
            }
            return JsonMapper.shared().readTree(line).get("result");
        }

        @Override
        public void close() throws IOException {
            body.close();
        }
    }
}
