package io.mainstay.head.gateway;

import io.mainstay.common.Check;
import io.mainstay.gateway.filter.DirectResponse;
import io.mainstay.gateway.filter.FilterContext;
import io.mainstay.gateway.filter.StaticFilesFilter;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.head.gateway.StaticFileStore.StaticFile;
import io.mainstay.head.gateway.http1.ResponseHead;
import io.mainstay.head.gateway.upstream.UpstreamFailure;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/// Sends a static file as if it were a service's response, so that the response filters apply. It
/// reads one chunk at a time, and only while the client is writable.
///
/// Confined to the client's event loop. The disk is read on the threads of the [StaticFileStore].
final class StaticFileSender {

    private static final Logger LOG = LoggerFactory.getLogger(StaticFileSender.class);
    private static final int CHUNK_BYTES = 64 << 10;

    /// The chunk size while memory is short, and the charge for finding a file.
    private static final int SMALL_CHUNK_BYTES = 8 << 10;

    private final ProxyExchange exchange;
    private final UpstreamResponseHandler handler;
    private final DownstreamClient client;
    private final GatewayResources resources;
    private final FilterContext call;
    private final StaticFilesFilter filter;

    /// Set once the head is sent.
    private @Nullable StaticFile file;

    private long position;
    private long end;
    private boolean isReading;

    StaticFileSender(
            ProxyExchange exchange,
            UpstreamResponseHandler handler,
            DownstreamClient client,
            GatewayResources resources,
            FilterContext call,
            StaticFilesFilter filter) {
        this.exchange = exchange;
        this.handler = handler;
        this.client = client;
        this.resources = resources;
        this.call = call;
        this.filter = filter;
    }

    void start() {
        GatewayRequest request = call.request();
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            respond(
                    error(405, "method-not-allowed", "Static files allow GET and HEAD")
                            .withHeader("Allow", "GET, HEAD"));
        } else if (resources.files() == null) {
            respond(error(503, "files-unavailable", "gateway.static-root is not set on this node"));
        } else if (resources.bodies().isOverdrawn()) {
            respond(error(503, "overload", "The gateway has no memory to read a file now"));
        } else {
            String path = request.path();
            boolean acceptsHtml =
                    request.fields().all("accept").stream()
                            .anyMatch(types -> types.contains("text/html"));
            read(
                    SMALL_CHUNK_BYTES,
                    () -> Optional.ofNullable(store().find(filter, path, acceptsHtml)),
                    found -> found.ifPresentOrElse(this::onFound, this::onMissing));
        }
    }

    private void onMissing() {
        respond(error(404, "no-file", "No file matches this path"));
    }

    private void onFound(StaticFile found) {
        String[] target = call.request().originalTarget().split("\\?", 2);
        if (found.isIndex() && !target[0].endsWith("/") && call.failure() == null) {
            // The page's relative links need the slash. A relative location cannot name another
            // host.
            String location =
                    "."
                            + target[0].substring(target[0].lastIndexOf('/'))
                            + "/"
                            + (target.length > 1 ? "?" + target[1] : "");
            respond(DirectResponse.of(302).withHeader("Location", location));
            return;
        }
        StaticFileHead head = StaticFileHead.of(call.request(), found, filter.maxAgeMs());
        handler.onHead(new ResponseHead(head.status(), head.fields(), head.length(), true, false));
        file = found;
        position = head.start();
        end = position + head.length();
    }

    /// Reads the next chunk if the client can take it, or completes the response.
    void resume() {
        StaticFile current = file;
        if (current == null || isReading || !exchange.isActive(call)) {
            return;
        }
        if (position == end) {
            // Completing flushes, which can call this method again.
            file = null;
            handler.onComplete(new HeaderFields());
        } else if (client.isWritable()) {
            boolean isShort =
                    resources.bodies().isFull() || resources.poolContext().unreadOutput().isFull();
            long from = position;
            int length = (int) Math.min(end - from, isShort ? SMALL_CHUNK_BYTES : CHUNK_BYTES);
            read(length, () -> current.version().read(from, length), this::onChunk);
        }
    }

    private void onChunk(byte[] bytes) {
        position += bytes.length;
        handler.onBody(Unpooled.wrappedBuffer(bytes));
    }

    /// Runs `work` off the event loop, and then `done` on it if the client still waits.
    private <T> void read(int bytes, Callable<T> work, Consumer<T> done) {
        isReading = true;
        resources.bodies().add(bytes);
        store().submit(
                        () -> {
                            try {
                                T result = work.call();
                                client.schedule(0, () -> onRead(bytes, () -> done.accept(result)));
                            } catch (Exception e) {
                                LOG.debug(
                                        "Cannot read a static file of route '{}'",
                                        call.routeId(),
                                        e);
                                client.schedule(0, () -> onRead(bytes, this::onFailure));
                            }
                        });
    }

    private void onRead(int bytes, Runnable next) {
        resources.bodies().release(bytes);
        if (exchange.isActive(call)) {
            next.run();
            client.flush();
            isReading = false;
            resume();
        }
    }

    private void onFailure() {
        if (file == null) {
            respond(
                    error(
                            503,
                            "files-unavailable",
                            "Cannot read from %s/%s in gateway.static-root"
                                    .formatted(filter.namespace(), filter.directory())));
        } else {
            handler.onTruncated(
                    new UpstreamFailure(UpstreamFailure.Cause.CLOSED, "could not be read"));
        }
    }

    private StaticFileStore store() {
        return Check.present(resources.files(), "There is no static root");
    }

    private DirectResponse error(int status, String code, String message) {
        return GatewayErrors.of(status, code, message, call.routeId());
    }

    private void respond(DirectResponse response) {
        exchange.onRequestFiltered(call, response);
    }
}
