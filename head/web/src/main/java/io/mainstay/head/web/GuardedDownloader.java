package io.mainstay.head.web;

import io.mainstay.common.outbound.OutboundPolicy;
import io.mainstay.head.base.jwt.JwksCache;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.ProxyOptions;
import io.vertx.core.net.SocketAddress;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Downloads a small JSON document if the [OutboundPolicy] allows its address. It connects to the
/// address that was checked, or to the JVM's HTTP proxy, and follows no redirect. Blocks.
public final class GuardedDownloader implements JwksCache.Downloader {

    private static final int TIMEOUT_MS = 5_000;
    private static final int MAX_BYTES = 1 << 20;

    private final Vertx vertx;
    private final OutboundPolicy policy;
    private final @Nullable ProxySelector proxies;
    private final @Nullable Path caFile;

    /// @param contentType empty if there is none
    public record Response(int status, String contentType, Buffer body) {}

    public GuardedDownloader(Vertx vertx, OutboundPolicy policy) {
        this(vertx, policy, ProxySelector.getDefault());
    }

    GuardedDownloader(Vertx vertx, OutboundPolicy policy, @Nullable ProxySelector proxies) {
        this(vertx, policy, proxies, null);
    }

    private GuardedDownloader(
            Vertx vertx,
            OutboundPolicy policy,
            @Nullable ProxySelector proxies,
            @Nullable Path caFile) {
        this.caFile = caFile;
        this.vertx = vertx;
        this.policy = policy;
        this.proxies = proxies;
    }

    /// Returns a downloader that trusts the CAs of a PEM file instead of the JDK's.
    public GuardedDownloader trusting(Path file) {
        return new GuardedDownloader(vertx, policy, proxies, file);
    }

    @Override
    public byte[] download(URI url, boolean configured) throws IOException {
        Response response = exchange("GET", url, Map.of(), "", configured);
        if (response.status() != 200) {
            throw new IOException("the response has status " + response.status());
        }
        return response.body().getBytes();
    }

    /// Sends one request, and returns the response whatever its status.
    ///
    /// @param configured whether an operator named the URL's host
    public Response exchange(
            String method,
            URI url,
            Map<String, List<String>> headers,
            String body,
            boolean configured)
            throws IOException {
        RequestOptions request =
                checkedRequest(url, configured).setMethod(HttpMethod.valueOf(method));
        headers.forEach((name, values) -> request.getHeaders().set(name, values));
        HttpClientOptions options =
                new HttpClientOptions()
                        .setConnectTimeout(TIMEOUT_MS)
                        .setProxyOptions(proxyFor(url));
        if (caFile != null) {
            options.setTrustOptions(
                    new PemTrustOptions().addCertPath(caFile.toAbsolutePath().toString()));
        }
        HttpClientAgent client = vertx.createHttpClient(options);
        try {
            return client.request(request)
                    .compose(
                            sent ->
                                    (body.isEmpty() ? sent.send() : sent.send(body))
                                            .compose(GuardedDownloader::readBody))
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            throw new IOException(String.valueOf(failed.getCause()), failed);
        } catch (TimeoutException slow) {
            throw new IOException("no complete response within " + TIMEOUT_MS + " ms", slow);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", interrupted);
        } finally {
            client.close();
        }
    }

    private RequestOptions checkedRequest(URI url, boolean configured) throws IOException {
        boolean tls = "https".equalsIgnoreCase(url.getScheme());
        String host = url.getHost();
        if (host == null || !(tls || "http".equalsIgnoreCase(url.getScheme()))) {
            throw new IOException("not an http:// or https:// URL with a valid host");
        }
        int port = url.getPort() >= 0 ? url.getPort() : tls ? 443 : 80;
        String path = url.getRawPath().isEmpty() ? "/" : url.getRawPath();
        RequestOptions request =
                new RequestOptions()
                        .setHost(host)
                        .setPort(port)
                        .setSsl(tls)
                        .setURI(url.getRawQuery() == null ? path : path + "?" + url.getRawQuery())
                        .putHeader("Accept", "application/json");
        boolean direct = proxyFor(url) == null;
        Optional<String> rejection;
        try {
            InetAddress address = InetAddress.getByName(host);
            rejection = policy.rejectionReason(host, address, port, configured);
            if (direct) {
                request.setServer(SocketAddress.inetSocketAddress(port, address.getHostAddress()));
            }
        } catch (UnknownHostException unresolved) {
            if (direct) {
                throw unresolved;
            }
            rejection = policy.unresolvedRejectionReason(host, port);
        }
        if (rejection.isPresent()) {
            throw new IOException(rejection.get());
        }
        return request;
    }

    private @Nullable ProxyOptions proxyFor(URI url) {
        Proxy proxy = proxies == null ? Proxy.NO_PROXY : proxies.select(url).getFirst();
        return proxy.type() == Proxy.Type.HTTP && proxy.address() instanceof InetSocketAddress at
                ? new ProxyOptions().setHost(at.getHostString()).setPort(at.getPort())
                : null;
    }

    private static Future<Response> readBody(HttpClientResponse response) {
        Promise<Response> result = Promise.promise();
        String type = Objects.requireNonNullElse(response.getHeader("Content-Type"), "");
        Buffer body = Buffer.buffer();
        response.exceptionHandler(result::tryFail)
                .endHandler(
                        _ -> result.tryComplete(new Response(response.statusCode(), type, body)))
                .handler(
                        chunk -> {
                            if (body.length() + chunk.length() > MAX_BYTES) {
                                result.tryFail("the response is larger than 1 MiB");
                            } else {
                                body.appendBuffer(chunk);
                            }
                        });
        return result.future();
    }
}
