package io.mainstay.head.http.kv;

import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ByteText;
import io.mainstay.head.http.router.EmptyJson;
import io.mainstay.kv.api.ConsulOperation;
import io.mainstay.kv.api.ConsulOutcome;
import io.mainstay.kv.api.KvCompare;
import io.mainstay.kv.api.KvEntry;
import io.mainstay.kv.api.KvOperation;
import io.mainstay.kv.api.KvOutcome;
import io.mainstay.kv.api.KvProtocol;
import io.mainstay.kv.api.KvRange;
import io.mainstay.kv.api.KvStore;
import io.mainstay.kv.api.KvView;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;

/// `/api/v1/kv/keys`. The `ETag` of a key is its mod revision.
final class KvKeyCalls {
    private static final int LISTED_VALUE_BYTES = 100;
    private static final int MAX_PAGE_KEY_BYTES = 256 << 10;

    record KvKeysJson(List<KvKeyJson> items, int total, long revision, @Nullable String cursor) {}

    private KvKeyCalls() {}

    static void list(AdminRequest request, KvStore store) throws BadRequestException {
        KvRange range = KvRange.prefix(ByteText.decode(request.query("prefix", "")));
        byte[] cursor = ByteText.decode(request.query("cursor", ""));
        KvRange rest =
                Arrays.compareUnsigned(cursor, range.start()) > 0
                        ? new KvRange(cursor, range.end())
                        : range;
        int pageSize =
                request.query("pageSize", KvRoutes.DEFAULT_PAGE_SIZE, KvRoutes.MAX_PAGE_SIZE);
        KvRoutes.read(
                request, store, view -> request.respond(200, page(view, range, rest, pageSize)));
    }

    private static KvKeysJson page(KvView view, KvRange range, KvRange rest, int pageSize) {
        List<KvKeyJson> items = new ArrayList<>();
        String cursor = null;
        byte[] last = {};
        int keyBytes = 0;
        for (KvEntry entry : rest.isEmpty() ? List.<KvEntry>of() : view.range(rest)) {
            if (items.size() == pageSize || keyBytes > MAX_PAGE_KEY_BYTES) {
                // The shortest start of the next key, because a long key does not fit in a URL.
                cursor =
                        ByteText.encode(
                                Arrays.copyOf(entry.key(), Arrays.mismatch(last, entry.key()) + 1),
                                Integer.MAX_VALUE);
                break;
            }
            items.add(KvKeyJson.of(entry, LISTED_VALUE_BYTES));
            last = entry.key();
            keyBytes += last.length;
        }
        return new KvKeysJson(items, view.range(range).size(), view.revision(), cursor);
    }

    static void show(AdminRequest request, KvStore store) throws BadRequestException {
        byte[] key = keyOf(request);
        KvRoutes.read(
                request,
                store,
                view -> {
                    if (view.get(key) instanceof KvEntry entry) {
                        request.setVersion(entry.modRevision());
                        request.respond(200, KvKeyJson.of(entry, Integer.MAX_VALUE));
                    } else {
                        respondNotFound(request, store);
                    }
                });
    }

    static void put(AdminRequest request, KvStore store) throws BadRequestException {
        byte[] key = keyOf(request);
        if (store.id().protocol() == KvProtocol.CONSUL && key[0] == '/') {
            throw new BadRequestException(
                    "key",
                    "a Consul key must not start with a slash, because clients remove it",
                    "");
        }
        request.readBody(
                KvRoutes.MAX_BODY_BYTES,
                body -> {
                    String text = body.string("value");
                    String encoding = body.string("encoding", "utf8");
                    long flags = body.longValue("flags", Long.MIN_VALUE, Long.MAX_VALUE, 0);
                    body.rejectUnknownFields();
                    if (text == null) {
                        throw new BadRequestException("value", "value is missing", "a string");
                    }
                    byte[] value = decode(text, encoding);
                    if (flags != 0) {
                        createWithFlags(request, store, value, flags);
                        return;
                    }
                    // An edit must not detach a key from its lease, or a lock would never be
                    // released.
                    KvOperation put =
                            new KvOperation.Txn(
                                    conditionsOf(key, new WriteCondition.IfAbsent()),
                                    List.of(KvOperation.Put.of(key, value, 0)),
                                    List.of(new KvOperation.Put(key, value, 0, false, true)));
                    write(request, store, "put", put, _ -> request.respond(200, new EmptyJson()));
                });
    }

    private static byte[] decode(String text, String encoding) throws BadRequestException {
        try {
            return switch (encoding) {
                case "utf8" -> text.getBytes(StandardCharsets.UTF_8);
                case "base64" -> Base64.getDecoder().decode(text);
                default ->
                        throw new BadRequestException(
                                "encoding",
                                "encoding has an invalid value: '" + encoding + "'",
                                "utf8, base64");
            };
        } catch (IllegalArgumentException invalid) {
            throw new BadRequestException("value", "value is not base64", "");
        }
    }

    private static void createWithFlags(
            AdminRequest request, KvStore store, byte[] value, long flags)
            throws BadRequestException {
        if (store.id().protocol() != KvProtocol.CONSUL || !request.isCreateOnly()) {
            throw new BadRequestException(
                    "flags",
                    "only a new key of Consul can get flags",
                    "store=consul with If-None-Match: *");
        }
        String subject = describe(request, store);
        Consumer<Result<ConsulOutcome>> done =
                request.audited(
                        "put " + subject,
                        result ->
                                request.respondTo(
                                        result, _ -> request.respond(200, new EmptyJson())));
        store.transact(
                List.of(
                        new ConsulOperation(
                                ConsulOperation.Verb.CAS, keyOf(request), value, flags, 0, 0)),
                result ->
                        done.accept(
                                result.flatMap(
                                        outcome ->
                                                outcome.succeeded()
                                                        ? result
                                                        : new WriteCondition.IfAbsent()
                                                                .rejection(subject))));
    }

    static void delete(AdminRequest request, KvStore store) throws BadRequestException {
        write(
                request,
                store,
                "delete",
                new KvOperation.Delete(KvRange.of(keyOf(request))),
                outcome -> {
                    if (outcome.previous().isEmpty()) {
                        respondNotFound(request, store);
                    } else {
                        request.respond(200, new EmptyJson());
                    }
                });
    }

    private static void write(
            AdminRequest request,
            KvStore store,
            String verb,
            KvOperation operation,
            Consumer<KvOutcome> respond)
            throws BadRequestException {
        WriteCondition condition = request.condition();
        String subject = describe(request, store);
        Consumer<Result<KvOutcome>> done =
                request.audited(verb + " " + subject, result -> request.respondTo(result, respond));
        store.execute(
                new KvOperation.Txn(
                        conditionsOf(keyOf(request), condition), List.of(operation), List.of()),
                result ->
                        done.accept(
                                result.flatMap(
                                        outcome ->
                                                outcome.succeeded()
                                                        ? new Result.Applied<>(
                                                                outcome.branch().getFirst())
                                                        : condition.rejection(subject))));
    }

    private static List<KvCompare> conditionsOf(byte[] key, WriteCondition condition) {
        KvCompare exists =
                new KvCompare(
                        KvRange.of(key),
                        KvCompare.Field.VERSION,
                        KvCompare.Relation.GREATER,
                        0,
                        new byte[0]);
        return switch (condition) {
            case WriteCondition.Always _ -> List.of();
            case WriteCondition.IfAbsent _ ->
                    List.of(KvCompare.equal(key, KvCompare.Field.VERSION, 0));
            case WriteCondition.IfPresent _ -> List.of(exists);
            case WriteCondition.IfVersion(long revision) ->
                    List.of(exists, KvCompare.equal(key, KvCompare.Field.MOD_REVISION, revision));
        };
    }

    private static byte[] keyOf(AdminRequest request) throws BadRequestException {
        if (request.pathParam(0).isEmpty()) {
            throw new BadRequestException("key", "the key is empty", "");
        }
        return ByteText.decode(request.pathParam(0));
    }

    private static String describe(AdminRequest request, KvStore store) {
        return KvRoutes.describe(store, "key '" + request.pathParam(0) + "'");
    }

    private static void respondNotFound(AdminRequest request, KvStore store) {
        request.respondError(404, "NOT_FOUND", describe(request, store) + " does not exist", "");
    }
}
