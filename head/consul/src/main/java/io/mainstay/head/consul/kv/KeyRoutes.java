package io.mainstay.head.consul.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.ResourceType;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.head.consul.http.BlockingQueries;
import io.mainstay.head.consul.http.ConsulCall;
import io.mainstay.head.consul.http.ConsulRouter;
import io.mainstay.head.consul.http.PooledCache;
import io.mainstay.head.consul.wire.ConsulException;
import io.mainstay.head.web.HttpResponses;
import io.mainstay.kv.api.ConsulOperation;
import io.mainstay.kv.api.ConsulOperation.Verb;
import io.mainstay.kv.api.ConsulOutcome;
import io.mainstay.kv.api.KvEntry;
import io.mainstay.kv.api.KvRange;
import io.mainstay.kv.api.KvStore;
import io.mainstay.kv.api.KvStores;
import io.mainstay.kv.api.KvView;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;

import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/// `/v1/kv` and `/v1/txn`. Reading needs `READ_SECRET`, because keys hold the configuration of applications.
public final class KeyRoutes {
    private final KvStores stores;
    private final BlockingQueries queries;
    private final PooledCache<KeySource, KeySource.Scan> scans;

    public KeyRoutes(KvStores stores, BlockingQueries queries, MemoryPool scanMemory) {
        this.stores = stores;
        this.queries = queries;
        this.scans = new PooledCache<>(scanMemory);
    }

    public void addTo(ConsulRouter router) {
        router.add(HttpMethod.GET, "kv/", Action.READ_SECRET, ResourceType.KEY, this::get);
        router.add(HttpMethod.GET, "kv", Action.READ_SECRET, ResourceType.KEY, this::get);
        router.add(HttpMethod.PUT, "kv/", Action.WRITE, ResourceType.KEY, this::put);
        router.add(HttpMethod.DELETE, "kv/", Action.WRITE, ResourceType.KEY, this::delete);
        router.add(HttpMethod.PUT, "txn", Action.WRITE, ResourceType.KEY, this::transact);
    }

    private KvStore storeOf(ConsulCall call) {
        return ConsulStores.of(stores, call.namespace());
    }

    /// Consul redirects a path with empty segments to the one without them.
    private static String keyOf(ConsulCall call, boolean isPrefix) {
        String key = call.argument();
        if (key.startsWith("/") || key.contains("//")) {
            key = key.replaceAll("^/+|(?<=/)/+", "");
        }
        if (key.isEmpty() && !isPrefix) {
            throw ConsulException.invalid("Missing key name");
        }
        return key;
    }

    private void get(ConsulCall call) {
        boolean isPrefix = call.has("recurse") || call.has("keys");
        KeySource source = new KeySource(storeOf(call), keyOf(call, isPrefix), isPrefix, scans);
        queries.serve(
                call,
                source,
                view -> {
                    List<KvEntry> entries = view.range(source.range());
                    if (entries.isEmpty() && !(call.has("keys") && source.key().isEmpty())) {
                        call.respondEmpty(404);
                    } else if (call.has("keys")) {
                        String separator =
                                call.parameter(call.has("separator") ? "separator" : "seperator");
                        call.respond(200, () -> names(view, source, separator));
                    } else if (call.has("raw") && !isPrefix) {
                        call.request()
                                .response()
                                .putHeader("Content-Type", "text/plain")
                                .putHeader("X-Content-Type-Options", "nosniff")
                                .putHeader("Content-Security-Policy", "sandbox");
                        HttpResponses.end(
                                call.request(), Buffer.buffer(entries.getFirst().value()));
                    } else {
                        call.respond(
                                200,
                                () ->
                                        entries.stream()
                                                .map(entry -> TransactionJson.entry(entry, true)));
                    }
                });
    }

    /// Lists keys up to the first separator after the prefix, and skips the other keys below such a name.
    private static Stream<String> names(KvView view, KeySource source, String separator) {
        KvRange all = source.range();
        int start = source.key().length();
        if (separator.isEmpty()) {
            return view.range(all).stream().map(entry -> new String(entry.key(), UTF_8));
        }
        Function<List<KvEntry>, String> firstName =
                rest -> {
                    String key = new String(rest.getFirst().key(), UTF_8);
                    int end = key.indexOf(separator, start);
                    return end < 0 ? key : key.substring(0, end + separator.length());
                };
        return Stream.iterate(
                        view.range(all),
                        rest -> !rest.isEmpty(),
                        rest -> {
                            String name = firstName.apply(rest);
                            byte[] bytes = name.getBytes(UTF_8);
                            KvRange listed =
                                    name.indexOf(separator, start) < 0
                                            ? KvRange.of(bytes)
                                            : KvRange.prefix(bytes);
                            return view.range(
                                    new KvRange(Objects.requireNonNull(listed.end()), all.end()));
                        })
                .map(firstName);
    }

    private void put(ConsulCall call) {
        rejectConflicts(call, "cas", "acquire", "release");
        Verb verb =
                call.has("cas")
                        ? Verb.CAS
                        : call.has("acquire")
                                ? Verb.LOCK
                                : call.has("release") ? Verb.UNLOCK : Verb.SET;
        call.readBody(ConsulRouter.MAX_VALUE_BYTES, value -> write(call, verb, value));
    }

    private void delete(ConsulCall call) {
        rejectConflicts(call, "recurse", "cas");
        write(
                call,
                call.has("recurse")
                        ? Verb.DELETE_TREE
                        : call.has("cas") ? Verb.DELETE_CAS : Verb.DELETE,
                new byte[0]);
    }

    private static void rejectConflicts(ConsulCall call, String... names) {
        if (Stream.of(names).filter(call::has).count() > 1) {
            throw ConsulException.invalid(
                    "Conflicting flags: use only one of " + String.join(", ", names));
        }
    }

    private void write(ConsulCall call, Verb verb, byte[] value) {
        String session = call.parameter(verb == Verb.LOCK ? "acquire" : "release");
        ConsulOperation operation =
                new ConsulOperation(
                        verb,
                        keyOf(call, verb == Verb.DELETE_TREE).getBytes(UTF_8),
                        value,
                        call.unsigned("flags"),
                        call.unsigned("cas"),
                        SessionIds.parse(session));
        storeOf(call)
                .transact(
                        List.of(operation),
                        call.onResult(
                                outcome -> {
                                    if (outcome.steps().getFirst().status()
                                            == ConsulOutcome.Status.INVALID_SESSION) {
                                        throw new ConsulException(
                                                500, "invalid session \"" + session + "\"");
                                    }
                                    call.respond(outcome.succeeded());
                                }));
    }

    private void transact(ConsulCall call) {
        // Values grow by a third in Base64.
        call.readBody(
                2 * ConsulRouter.MAX_VALUE_BYTES,
                body -> {
                    List<ConsulOperation> operations = TransactionJson.parse(body);
                    storeOf(call)
                            .transact(
                                    operations,
                                    call.onResult(
                                            outcome -> {
                                                call.request()
                                                        .response()
                                                        .putHeader("X-Consul-Knownleader", "true")
                                                        .putHeader("X-Consul-Lastcontact", "0");
                                                call.respond(
                                                        outcome.succeeded() ? 200 : 409,
                                                        () ->
                                                                TransactionJson.response(
                                                                        operations, outcome));
                                            }));
                });
    }
}
