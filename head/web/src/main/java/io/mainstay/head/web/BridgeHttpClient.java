package io.mainstay.head.web;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Blocking HTTP client for a server that is being migrated from. A call waits up to 10 s for the
/// response, so it must not run on an event loop.
public final class BridgeHttpClient implements AutoCloseable {

    private static final int CONNECT_TIMEOUT_MS = 2_000;
    private static final int RESPONSE_TIMEOUT_MS = 10_000;
    private static final int IDLE_TIMEOUT_SECONDS = 60;

    /// Enough for a full registry of 50,000 instances with typical metadata.
    private static final int MAX_RESPONSE_BYTES = 64 << 20;

    public record Response(int status, byte[] body) {}

    private final BridgeUrl url;
    private final Context loop;
    private final Map<String, String> headers;
    private final HttpClient client;
    private volatile @Nullable CompletableFuture<Response> pendingResponse;
    private volatile boolean closed;

    /// @param headers sent with every request
    public BridgeHttpClient(Vertx vertx, BridgeUrl url, Map<String, String> headers) {
        this.headers = headers;
        this.url = url;
        this.loop = vertx.getOrCreateContext();
        this.client =
                vertx.createHttpClient(
                        new HttpClientOptions()
                                .setSsl(url.tls())
                                .setConnectTimeout(CONNECT_TIMEOUT_MS)
                                .setIdleTimeout(IDLE_TIMEOUT_SECONDS)
                                .setDecompressionSupported(true));
    }

    public Response get(String path) throws IOException, InterruptedException {
        return call(HttpMethod.GET, path, "", Buffer.buffer());
    }

    public Response post(String path, byte[] json) throws IOException, InterruptedException {
        return call(HttpMethod.POST, path, "application/json", Buffer.buffer(json));
    }

    /// @param form URL-encoded; empty for no body
    public Response sendForm(HttpMethod method, String path, String form)
            throws IOException, InterruptedException {
        return call(
                method,
                path,
                "application/x-www-form-urlencoded;charset=UTF-8",
                Buffer.buffer(form));
    }

    /// @throws IOException if no complete response arrives in time
    /// @throws InterruptedException if the client is closed
    private Response call(HttpMethod method, String path, String contentType, Buffer body)
            throws IOException, InterruptedException {
        try {
            return callOnce(method, path, contentType, body);
        } catch (ClosedException staleConnection) {
            // The peer may close a keep-alive connection just as it is reused. All calls are safe
            // to retry.
            return callOnce(method, path, contentType, body);
        }
    }

    /// The connection was closed before the response arrived.
    private static final class ClosedException extends IOException {
        private static final long serialVersionUID = 1L;

        ClosedException(Throwable cause) {
            super("the connection was closed", cause);
        }
    }

    private Response callOnce(HttpMethod method, String path, String contentType, Buffer body)
            throws IOException, InterruptedException {
        RequestOptions options =
                new RequestOptions()
                        .setMethod(method)
                        .setHost(url.host())
                        .setPort(url.port())
                        .setURI(url.path() + path)
                        .setTimeout(RESPONSE_TIMEOUT_MS)
                        .putHeader(HttpHeaders.ACCEPT, "application/json");
        headers.forEach(options::putHeader);
        if (body.length() > 0) {
            options.putHeader(HttpHeaders.CONTENT_TYPE, contentType);
        }
        CompletableFuture<Response> response = new CompletableFuture<>();
        pendingResponse = response;
        if (closed) {
            throw new InterruptedException("closed");
        }
        // Run everything on one event loop: the response's handlers must be set before its first
        // byte arrives.
        loop.runOnContext(
                ignored ->
                        client.request(options)
                                .compose(request -> request.send(body))
                                .compose(BridgeHttpClient::readBody)
                                .onSuccess(response::complete)
                                .onFailure(response::completeExceptionally));
        try {
            return response.get(
                    CONNECT_TIMEOUT_MS + 2L * RESPONSE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            if (closed) {
                throw new InterruptedException("closed");
            }
            Throwable cause = failed.getCause() == null ? failed : failed.getCause();
            if (cause instanceof HttpClosedException) {
                throw new ClosedException(cause);
            }
            throw new IOException(String.valueOf(cause.getMessage()), cause);
        } catch (TimeoutException timeout) {
            throw new IOException("timed out waiting for the response", timeout);
        }
    }

    private static Future<Response> readBody(HttpClientResponse response) {
        Promise<Response> promise = Promise.promise();
        Buffer bytes = Buffer.buffer();
        response.exceptionHandler(promise::tryFail);
        response.handler(
                chunk -> {
                    if (bytes.length() + chunk.length() <= MAX_RESPONSE_BYTES) {
                        bytes.appendBuffer(chunk);
                    } else if (promise.tryFail(
                            "response is larger than " + MAX_RESPONSE_BYTES + " bytes")) {
                        response.request().connection().close();
                    }
                });
        response.endHandler(
                end -> promise.tryComplete(new Response(response.statusCode(), bytes.getBytes())));
        return promise.future();
    }

    @Override
    public void close() {
        closed = true;
        CompletableFuture<Response> waiting = pendingResponse;
        if (waiting != null) {
            waiting.completeExceptionally(new IOException("closed"));
        }
        client.close();
    }
}
