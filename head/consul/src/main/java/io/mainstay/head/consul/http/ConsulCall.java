package io.mainstay.head.consul.http;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.access.api.SecretRedactor;
import io.mainstay.common.Result;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.consul.wire.ConsulException;
import io.mainstay.head.consul.wire.FilterExpression;
import io.mainstay.head.consul.wire.RequestFields;
import io.mainstay.head.consul.wire.ResponseFields;
import io.mainstay.head.web.HttpResponses;
import io.mainstay.head.web.RequestBodyReader;
import io.mainstay.head.web.ResponseStreams;
import io.mainstay.registry.consul.CatalogException;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.json.JsonMapper;

import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// One authenticated request. Confined to its event loop.
public final class ConsulCall {
    public static final Predicate<ResponseFields> NO_FILTER = _ -> true;

    private static final Logger LOG = LoggerFactory.getLogger(ConsulCall.class);
    private static final JsonMapper MAPPER = JsonMapper.builder().build();
    private static final Set<String> NOT_IN_CACHE_KEY =
            Set.of("index", "wait", "token", "stale", "consistent");

    private final HttpServerRequest request;
    private final Context loop = Vertx.currentContext();
    private final Authenticator authenticator;
    private Principal principal;
    private final String argument;
    private final String namespace;
    private Consumer<Principal> permission = _ -> {};

    ConsulCall(
            HttpServerRequest request,
            Authenticator authenticator,
            Principal principal,
            String argument) {
        this.request = request;
        this.authenticator = authenticator;
        this.principal = principal;
        this.argument = argument;
        String named = parameter("ns").isEmpty() ? header("X-Consul-Namespace") : parameter("ns");
        namespace = named.isEmpty() ? principal.home() : named;
    }

    public HttpServerRequest request() {
        return request;
    }

    /// Returns the decoded path after the route's prefix.
    public String argument() {
        return argument;
    }

    public String requiredArgument(String name) {
        if (argument.isEmpty()) {
            throw ConsulException.invalid("Missing " + name);
        }
        return argument;
    }

    public String namespace() {
        return namespace;
    }

    public String header(String name) {
        return Objects.requireNonNullElse(request.getHeader(name), "");
    }

    public boolean has(String name) {
        return request.params(true).contains(name);
    }

    /// Returns an empty string for an absent parameter.
    public String parameter(String name) {
        return Objects.requireNonNullElse(request.params(true).get(name), "");
    }

    public List<String> parameters(String name) {
        return request.params(true).getAll(name);
    }

    /// Returns true also for a parameter without a value.
    public boolean flag(String name) {
        return has(name)
                && switch (parameter(name).toLowerCase(Locale.ROOT)) {
                    case "", "1", "t", "true" -> true;
                    case "0", "f", "false" -> false;
                    default -> throw ConsulException.invalid("Invalid value for ?" + name);
                };
    }

    /// Returns 0 for an absent parameter.
    public long unsigned(String name) {
        try {
            return has(name) ? Long.parseUnsignedLong(parameter(name)) : 0;
        } catch (NumberFormatException malformed) {
            throw ConsulException.invalid("Invalid " + name);
        }
    }

    /// See [FilterExpression#parse].
    public Predicate<ResponseFields> filter(Supplier<ResponseFields> sample) {
        return parameter("filter").isEmpty()
                ? NO_FILTER
                : FilterExpression.parse(parameter("filter"), sample.get());
    }

    public void authorize(Action action, ResourceType type) {
        Resource resource = new Resource(type, namespace, argument);
        permission =
                user -> {
                    if (!Authorizer.authorize(user, action, resource).isAllowed()) {
                        throw new ConsulException(
                                403,
                                "Permission denied: user '%s' lacks %s on %s"
                                        .formatted(user.displayName(), action, resource));
                    }
                };
        permission.accept(principal);
    }

    /// Repeats the authorization after a wait, during which the user may have changed.
    void reauthorize() {
        Principal current = authenticator.refresh(principal);
        if (current == null) {
            throw new ConsulException(403, "ACL not found");
        }
        permission.accept(current);
        principal = current;
    }

    public SecretRedactor redactor() {
        return SecretRedactor.of(principal);
    }

    public void readBody(int maxBytes, Consumer<byte[]> onBody) {
        RequestBodyReader.read(request, maxBytes, body -> run(() -> onBody.accept(body)));
    }

    public void readFields(Consumer<RequestFields> onFields) {
        readBody(ConsulRouter.MAX_VALUE_BYTES, body -> onFields.accept(RequestFields.parse(body)));
    }

    /// Continues on the event loop, or responds with the failure.
    public <T> void after(CompletableFuture<T> future, Consumer<T> next) {
        Runnable step = () -> next.accept(future.join());
        if (future.isDone()) {
            run(step);
        } else {
            var _ = future.whenComplete((_, _) -> execute(step));
        }
    }

    /// Returns a callback for any thread that acts like [#after].
    public <T> Consumer<Result<T>> onResult(Consumer<T> next) {
        return result -> execute(() -> next.accept(ConsulException.unwrap(result)));
    }

    /// Runs a step on the event loop. Any thread.
    public void execute(Runnable step) {
        try {
            loop.runOnContext(_ -> run(step));
        } catch (RejectedExecutionException stopping) {
            LOG.debug("Dropped a response while the node is stopping", stopping);
        }
    }

    void run(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException failure) {
            fail(failure);
        }
    }

    private void fail(Throwable failure) {
        switch (failure) {
            case CompletionException wrapper when wrapper.getCause() instanceof Throwable cause ->
                    fail(cause);
            case CatalogException rejected ->
                    fail(
                            ConsulException.of(
                                    rejected.kind(), String.valueOf(rejected.getMessage())));
            case ConsulException rejected ->
                    HttpResponses.reject(
                            request, rejected.status(), String.valueOf(rejected.getMessage()));
            default -> {
                LOG.error("Failed to handle {} {}", request.method(), request.path(), failure);
                HttpResponses.reject(request, 500, "Internal error");
            }
        }
    }

    public void respondEmpty(int status) {
        HttpResponses.reject(request, status, "");
    }

    public void respond(Object json) {
        respond(200, () -> json);
    }

    /// @param json may be called twice, and on another thread. Streams in its result become arrays
    public void respond(int status, Supplier<?> json) {
        startJson(status);
        ResponseStreams.send(request, encoder(json));
    }

    void respondLarge(Supplier<?> json) {
        startJson(200);
        ResponseStreams.sendLarge(request, encoder(json));
    }

    void respondEncoded(Buffer json) {
        startJson(200);
        HttpResponses.end(request, json);
    }

    private void startJson(int status) {
        request.response().setStatusCode(status).putHeader("Content-Type", "application/json");
    }

    Consumer<OutputStream> encoder(Supplier<?> json) {
        return has("pretty")
                ? out -> MAPPER.writerWithDefaultPrettyPrinter().writeValue(out, json.get())
                : out -> MAPPER.writeValue(out, json.get());
    }

    /// Returns all that decides the body of a read, apart from the state.
    List<String> cacheKey() {
        List<String> key = new ArrayList<>(List.of(namespace, redactor().name(), request.path()));
        request.params(true)
                .forEach(
                        (name, value) -> {
                            if (!NOT_IN_CACHE_KEY.contains(name)) {
                                key.add(name);
                                key.add(value);
                            }
                        });
        return key;
    }
}
