package io.mainstay.server.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.Credentials;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.Request;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;

import io.mainstay.platform.ObjectStore;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An [ObjectStore] that speaks S3's API. The library builds and signs the requests. The JDK's HTTP
/// client sends them, because it can bound a whole exchange and follows no redirect.
///
/// Apart from its [CredentialSource], it contacts only the given URL.
public final class S3ObjectStore implements ObjectStore, AutoCloseable {

    private static final int MAX_ATTEMPTS = 2;

    /// Above the largest segment, which has up to 64 MiB and one more payload.
    private static final long MAX_RESPONSE_BYTES = 128 << 20;

    /// The timeout grows with the size of a transfer, by one second for about a megabyte.
    private static final int MIN_BYTES_PER_MS = 1_000;

    private static final Set<String> TRANSIENT_CODES =
            Set.of("RequestTimeout", "ExpiredToken", "OperationAborted");

    /// Only the code of an error is reported: the rest may repeat the credentials.
    private static final Pattern ERROR_CODE = Pattern.compile("<Code>(\\w{1,64})</Code>");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String bucketUrl;
    private final String region;
    private final CredentialSource credentials;
    private final String root;
    private final long timeoutMs;
    private volatile boolean isClosed;

    private record Reply(int status, byte[] body) {}

    /// Returns the credentials for one request. May block.
    interface CredentialSource {
        Credentials get() throws IOException;
    }

    /// @param bucketUrl ends with a slash
    /// @param root precedes every key; empty, or ends with a slash
    S3ObjectStore(
            String bucketUrl,
            String root,
            String region,
            CredentialSource credentials,
            long timeoutMs) {
        this.bucketUrl = bucketUrl;
        this.root = root;
        this.region = region;
        this.credentials = credentials;
        this.timeoutMs = timeoutMs;
    }

    /// A client is a few fields, with fixed credentials.
    private Client client() throws IOException {
        if (isClosed) {
            throw new RejectedException("the node is stopping");
        }
        return Client.s3()
                .region(region)
                .credentials(credentials.get())
                .baseUrlFactory((_, _) -> bucketUrl)
                .httpClient(
                        (url, method, headers, body, _, limitMs) ->
                                exchange(url, method, headers, body, limitMs))
                .retryMaxAttempts(1)
                .retryCondition(_ -> false)
                .retryException(_ -> false)
                .build();
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        requireSuccess(
                "PUT " + key,
                send(
                        object(key)
                                .method(HttpMethod.PUT)
                                .header("Content-MD5", md5(content))
                                .requestBody(content),
                        content.length));
    }

    /// A bucket with Object Lock accepts no upload without a checksum.
    private static String md5(byte[] content) {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("MD5").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public byte[] get(String key, long position, int length) throws IOException {
        Reply reply =
                send(
                        object(key)
                                .header(
                                        "Range",
                                        "bytes=" + position + "-" + (position + length - 1)),
                        length);
        if ((reply.status == 404 && !errorCode(reply).equals("NoSuchBucket"))
                || reply.status == 416) {
            throw new MissingObjectException(key);
        }
        byte[] body = requireSuccess("GET " + key, reply);
        if (body.length < length) {
            throw new MissingObjectException(key);
        }
        if (body.length > length || (reply.status != 206 && position > 0)) {
            throw new RejectedException(
                    "GET " + key + ": the object store does not support ranges");
        }
        return body;
    }

    @Override
    public void delete(String key) throws IOException {
        Reply reply = send(object(key).method(HttpMethod.DELETE), 0);
        if (!errorCode(reply).equals("NoSuchKey")) {
            requireSuccess("DELETE " + key, reply);
        }
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        return listAfter(prefix, "");
    }

    @Override
    public List<String> listAfter(String prefix, String after) throws IOException {
        List<String> keys = new ArrayList<>();
        String token = "";
        do {
            Request request = client().query("list-type", "2").query("prefix", root + prefix);
            if (!after.isEmpty()) {
                request = request.query("start-after", root + after);
            }
            byte[] body =
                    requireSuccess(
                            "LIST " + prefix,
                            send(
                                    token.isEmpty()
                                            ? request
                                            : request.query("continuation-token", token),
                                    0));
            try {
                XmlElement page = XmlElement.parse(new String(body, UTF_8));
                page.childrenWithName("Contents")
                        .forEach(
                                object -> keys.add(object.content("Key").substring(root.length())));
                token =
                        page.content("IsTruncated").equals("true")
                                ? page.content("NextContinuationToken")
                                : "";
            } catch (RuntimeException e) {
                throw new IOException(
                        "LIST " + prefix + ": the response is not a list of objects", e);
            }
        } while (!token.isEmpty());
        Collections.sort(keys);
        return keys;
    }

    private Request object(String key) throws IOException {
        return client().path((root + key).split("/", -1));
    }

    /// Retries once, since the store may have closed an idle connection. Callers retry with a backoff.
    private Reply send(Request request, int bytes) throws IOException {
        request.readTimeout(timeoutMs + bytes / MIN_BYTES_PER_MS, TimeUnit.MILLISECONDS);
        for (int attempt = 1; ; attempt++) {
            try (ResponseInputStream response = request.responseInputStream()) {
                if (!isTransient(response.statusCode()) || attempt == MAX_ATTEMPTS) {
                    return new Reply(response.statusCode(), response.readAllBytes());
                }
            } catch (UncheckedIOException e) {
                if (attempt == MAX_ATTEMPTS || e.getCause() instanceof InterruptedIOException) {
                    throw e.getCause();
                }
            }
        }
    }

    private static boolean isTransient(int status) {
        return status == 408 || status == 429 || (status >= 500 && status != 501);
    }

    private ResponseInputStream exchange(
            URL url,
            String method,
            Map<String, String> headers,
            byte @Nullable [] body,
            int limitMs)
            throws IOException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url.toString()))
                        .method(method, publisherOf(body));
        headers.forEach(
                (name, value) -> {
                    if (!name.equalsIgnoreCase("host")
                            && !name.equalsIgnoreCase("content-length")) {
                        request.header(name, value);
                    }
                });
        CompletableFuture<HttpResponse<byte[]>> pending =
                http.sendAsync(
                        request.build(),
                        HttpResponse.BodyHandlers.limiting(
                                HttpResponse.BodyHandlers.ofByteArray(), MAX_RESPONSE_BYTES));
        try {
            HttpResponse<byte[]> response = pending.get(limitMs, TimeUnit.MILLISECONDS);
            return new ResponseInputStream(
                    () -> {},
                    response.statusCode(),
                    response.headers().map(),
                    new ByteArrayInputStream(response.body()));
        } catch (ExecutionException e) {
            throw new IOException(
                    "the request to " + url.getAuthority() + " failed: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new InterruptedIOException(
                    "no response from " + url.getAuthority() + " within " + limitMs + " ms");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            pending.cancel(true);
        }
    }

    /// Streams the body, which `ofByteArray` would copy.
    private static HttpRequest.BodyPublisher publisherOf(byte @Nullable [] body) {
        return body == null || body.length == 0
                ? HttpRequest.BodyPublishers.noBody()
                : HttpRequest.BodyPublishers.fromPublisher(
                        HttpRequest.BodyPublishers.ofInputStream(
                                () -> new ByteArrayInputStream(body)),
                        body.length);
    }

    private static byte[] requireSuccess(String operation, Reply reply) throws IOException {
        if (reply.status / 100 != 2) {
            String message =
                    (operation + ": HTTP " + reply.status + " " + errorCode(reply)).strip();
            throw isTransient(reply.status) || TRANSIENT_CODES.contains(errorCode(reply))
                    ? new IOException(message)
                    : new RejectedException(message);
        }
        return reply.body;
    }

    private static String errorCode(Reply reply) {
        Matcher code = ERROR_CODE.matcher(new String(reply.body, UTF_8));
        return code.find() ? code.group(1) : "";
    }

    /// Fails the requests in progress.
    @Override
    public void close() {
        isClosed = true;
        http.shutdownNow();
    }
}
