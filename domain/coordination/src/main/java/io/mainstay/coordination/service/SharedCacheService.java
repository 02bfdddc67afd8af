package io.mainstay.coordination.service;

import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.common.memory.HeapLimit;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationError;
import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.SharedCaches;
import io.mainstay.coordination.api.WriteOutcome;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.api.ZnodeChangeResult;
import io.mainstay.coordination.service.CacheEntry.Kind;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.AclIdentity;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodeTree;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Implements [SharedCaches] with one TTL znode per key, `/mainstay/cache/<cache>/<key>`.
///
/// The client that moves an entry to the loading state (`TASK`) loads the value, and the zxid of
/// that write is its token. Every write is conditional on the znode's version, so only one of two
/// racing clients wins.
final class SharedCacheService implements SharedCaches {

    private static final String ROOT_PARENT = "/mainstay";
    private static final String ROOT = ROOT_PARENT + "/cache";
    private static final List<AclIdentity> OPERATOR = List.of(AclIdentity.SUPER);

    /// Denies ZooKeeper clients access to cache znodes: no password has this digest.
    private static final List<Acl> DENY_ALL =
            List.of(new Acl(Acl.ALL, new AclIdentity("digest", "cache:none")));

    /// A znode outlives its entry by this margin, so that a late loader can detect that it is late.
    private static final long TTL_MARGIN_MS = 60_000;

    /// Max data size of the whole in-memory tree. Above it, no new loads start.
    private static final long MAX_TREE_BYTES = HeapLimit.EXPIRING_ZNODES.value();

    private static final int MAX_RETRIES = 10;

    private final Coordination coordination;
    private final Clock clock;
    private final RandomGenerator random;
    private final ConcurrentLinkedQueue<Lookup> waiting = new ConcurrentLinkedQueue<>();

    SharedCacheService(Coordination coordination, Clock clock, RandomGenerator random) {
        this.coordination = coordination;
        this.clock = clock;
        this.random = random;
    }

    /// @param deadlineNanos the end of the wait for another client's load
    /// @param retriesLeft the remaining retries after lost races
    private record Lookup(
            LookupRequest request,
            long deadlineNanos,
            int retriesLeft,
            Consumer<LookupResult> done) {

        Lookup retry() {
            return new Lookup(request, deadlineNanos, retriesLeft - 1, done);
        }
    }

    /// Encodes any string as a valid path segment.
    private static String encodeSegment(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace(".", "%2E");
    }

    private static String path(String cache, String key) {
        return ROOT + "/" + encodeSegment(cache) + "/" + encodeSegment(key);
    }

    /// Retries the lookups that are waiting for a load. Called periodically, from one thread.
    void tick() {
        for (int left = waiting.size(); left > 0; left--) {
            Lookup one = waiting.poll();
            if (one != null) {
                attemptLookup(one);
            }
        }
    }

    @Override
    public void lookup(LookupRequest request, Consumer<LookupResult> done) {
        attemptLookup(
                new Lookup(
                        request,
                        clock.nanoTime() + request.waitMs() * 1_000_000,
                        MAX_RETRIES,
                        done));
    }

    private void attemptLookup(Lookup lookup) {
        LookupRequest request = lookup.request;
        Znode node = coordination.tree().find(path(request.cache(), request.key()));
        CacheEntry entry = node == null ? CacheEntry.EMPTY : CacheEntry.decode(node.data());
        boolean isValid = entry.expiresAtMs() > clock.wallMs();
        if (isValid && entry.kind() == Kind.TEXT) {
            lookup.done.accept(new LookupResult.Hit(entry.value()));
        } else if (isValid && entry.kind() == Kind.TASK) {
            if (lookup.deadlineNanos - clock.nanoTime() > 0) {
                waiting.add(lookup);
            } else {
                lookup.done.accept(new LookupResult.Busy());
            }
        } else if (coordination.tree().dataBytes() > MAX_TREE_BYTES) {
            lookup.done.accept(
                    new LookupResult.Unavailable(
                            "the caches have reached their memory limit (an eighth of the heap)"));
        } else {
            claimLoad(lookup, node);
        }
    }

    private void claimLoad(Lookup lookup, @Nullable Znode node) {
        LookupRequest request = lookup.request;
        CacheEntry loading = new CacheEntry(Kind.TASK, clock.wallMs() + request.loadMs(), null);
        write(
                changes(
                        request.cache(),
                        request.key(),
                        node,
                        loading,
                        Math.max(request.ttlMs(), request.loadMs())),
                result -> {
                    switch (result) {
                        case ZnodeChangeResult.Created(String _, Znode znode) ->
                                lookup.done.accept(new LookupResult.Miss(znode.mzxid()));
                        case ZnodeChangeResult.Changed(Znode znode) ->
                                lookup.done.accept(new LookupResult.Miss(znode.mzxid()));
                        case ZnodeChangeResult.Failed(CoordinationError error) ->
                                onClaimFailed(lookup, error);
                        case ZnodeChangeResult.Deleted _, ZnodeChangeResult.Checked _ ->
                                throw new IllegalStateException(
                                        "Unexpected result for a cache write");
                    }
                });
    }

    private void onClaimFailed(Lookup lookup, CoordinationError error) {
        if (error == CoordinationError.NAMESPACE_QUOTA_EXCEEDED) {
            lookup.done.accept(new LookupResult.QuotaExceeded());
        } else if (lookup.retriesLeft == 0 || !isRetriable(error)) {
            lookup.done.accept(
                    new LookupResult.Unavailable("cannot write to the cache now: " + error));
        } else if (error == CoordinationError.NO_NODE) {
            createParents(
                    lookup.request.cache(),
                    () -> attemptLookup(lookup.retry()),
                    () -> lookup.done.accept(new LookupResult.QuotaExceeded()));
        } else {
            coordination.sync(
                    () -> attemptLookup(lookup.retry()),
                    reason -> lookup.done.accept(new LookupResult.Unavailable(reason)));
        }
    }

    /// Returns whether the write lost a race or a parent znode is missing.
    private static boolean isRetriable(CoordinationError error) {
        return error == CoordinationError.NO_NODE
                || error == CoordinationError.NODE_EXISTS
                || error == CoordinationError.BAD_VERSION;
    }

    private static List<ZnodeChange> changes(
            String cache, String key, @Nullable Znode node, CacheEntry entry, long lifetimeMs) {
        String path = path(cache, key);
        byte[] data = entry.encode();
        if (node != null && node.ttlMs() >= lifetimeMs) {
            return List.of(new ZnodeChange.SetData(path, data, node.version()));
        }
        long ttlMs = lifetimeMs + TTL_MARGIN_MS;
        ZnodeChange create = new ZnodeChange.Create(path, data, DENY_ALL, CreateMode.TTL, ttlMs);
        if (node == null) {
            return List.of(create);
        }
        // A znode's TTL cannot be changed, so recreate the znode.
        ZnodeChange delete = new ZnodeChange.Delete(path, node.version());
        if (node.version() != 0) {
            return List.of(delete, create);
        }
        // The new znode must not have version 0 too, or the write of a racing client would also
        // succeed.
        return List.of(
                delete,
                new ZnodeChange.Create(path, null, DENY_ALL, CreateMode.TTL, ttlMs),
                new ZnodeChange.SetData(path, data, 0));
    }

    private void write(List<ZnodeChange> changes, Consumer<ZnodeChangeResult> done) {
        coordination.write(0, 0, OPERATOR, changes, outcome -> done.accept(result(outcome)));
    }

    /// Returns the result of the last change, or the error that failed the whole write.
    private static ZnodeChangeResult result(WriteOutcome outcome) {
        ZnodeChangeResult result = outcome.results().getLast();
        for (ZnodeChangeResult one : outcome.results()) {
            if (one instanceof ZnodeChangeResult.Failed(CoordinationError error)
                    && isRetriable(error)) {
                result = one;
            }
        }
        return result;
    }

    /// Creates the parent znodes and ignores those that exist. A cache's parent is a container,
    /// which is deleted after its last key.
    private void createParents(String cache, Runnable then, Runnable onQuota) {
        List<ZnodeChange> parents = new ArrayList<>();
        parents.add(new ZnodeChange.Create(ROOT_PARENT, null, DENY_ALL, CreateMode.PERSISTENT, 0));
        parents.add(new ZnodeChange.Create(ROOT, null, DENY_ALL, CreateMode.PERSISTENT, 0));
        parents.add(
                new ZnodeChange.Create(
                        ROOT + "/" + encodeSegment(cache),
                        null,
                        DENY_ALL,
                        CreateMode.CONTAINER,
                        0));
        createEach(parents, 0, then, onQuota);
    }

    private void createEach(List<ZnodeChange> parents, int next, Runnable then, Runnable onQuota) {
        if (next == parents.size()) {
            then.run();
        } else {
            write(
                    List.of(parents.get(next)),
                    result -> {
                        if (result instanceof ZnodeChangeResult.Failed(CoordinationError error)
                                && error == CoordinationError.NAMESPACE_QUOTA_EXCEEDED) {
                            onQuota.run();
                        } else {
                            createEach(parents, next + 1, then, onQuota);
                        }
                    });
        }
    }

    @Override
    public LookupResult.@Nullable Hit peek(String cache, String key) {
        return hitOf(entry(cache, key));
    }

    private LookupResult.@Nullable Hit hitOf(CacheEntry entry) {
        return entry.kind() == Kind.TEXT && entry.expiresAtMs() > clock.wallMs()
                ? new LookupResult.Hit(entry.value())
                : null;
    }

    @Override
    public void put(
            String cache,
            String key,
            long token,
            @Nullable String value,
            long ttlMs,
            Consumer<Boolean> done) {
        putIf(
                WriteCondition.ALWAYS,
                cache,
                key,
                token,
                value,
                ttlMs,
                stored -> done.accept(stored.orElse(false)));
    }

    @Override
    public void putIf(
            WriteCondition condition,
            String cache,
            String key,
            long token,
            @Nullable String value,
            long ttlMs,
            Consumer<Result<Boolean>> done) {
        long lifetimeMs = ttlMs - (long) (ttlMs / 10 * random.nextDouble());
        CacheEntry entry = new CacheEntry(Kind.TEXT, clock.wallMs() + lifetimeMs, value);
        replace(new Replacement(condition, cache, key, token, entry, ttlMs), MAX_RETRIES, done);
    }

    @Override
    public void release(String cache, String key, long token, Consumer<Boolean> done) {
        clear(cache, key, token, done);
    }

    @Override
    public void remove(String cache, String key, Consumer<Boolean> done) {
        // Keep the znode, so that a load in progress sees a different version.
        clear(cache, key, 0, done);
    }

    private void clear(String cache, String key, long token, Consumer<Boolean> done) {
        replace(
                new Replacement(WriteCondition.ALWAYS, cache, key, token, CacheEntry.EMPTY, 0),
                MAX_RETRIES,
                cleared -> done.accept(cleared.orElse(false)));
    }

    /// @param token 0 to replace whichever load is in progress
    private record Replacement(
            WriteCondition condition,
            String cache,
            String key,
            long token,
            CacheEntry entry,
            long lifetimeMs) {}

    private void replace(Replacement request, int retriesLeft, Consumer<Result<Boolean>> done) {
        coordination.sync(
                () -> replaceCurrent(request, retriesLeft, done),
                _ -> done.accept(new Result.Applied<>(false)));
    }

    /// The write fails if the znode has changed since it was checked here, and the retry checks again.
    private void replaceCurrent(
            Replacement request, int retriesLeft, Consumer<Result<Boolean>> done) {
        Consumer<Boolean> stored = isStored -> done.accept(new Result.Applied<>(isStored));
        Znode node = coordination.tree().find(path(request.cache, request.key));
        if (!holds(request.condition, node)) {
            done.accept(
                    request.condition.rejection(
                            "key " + request.key + " of cache " + request.cache));
        } else if (request.token != 0 && (node == null || node.mzxid() != request.token)) {
            stored.accept(false);
        } else if (node == null && request.entry.kind() == Kind.NONE) {
            stored.accept(true);
        } else {
            Runnable retry = () -> replace(request, retriesLeft - 1, done);
            write(
                    changes(request.cache, request.key, node, request.entry, request.lifetimeMs),
                    result -> onReplaceResult(result, request.cache, retriesLeft, stored, retry));
        }
    }

    private boolean holds(WriteCondition condition, @Nullable Znode node) {
        if (condition instanceof WriteCondition.Always) {
            return true;
        }
        LookupResult.Hit current = node == null ? null : hitOf(CacheEntry.decode(node.data()));
        return condition.holds(current == null ? null : current.version());
    }

    private void onReplaceResult(
            ZnodeChangeResult result,
            String cache,
            int retriesLeft,
            Consumer<Boolean> done,
            Runnable retry) {
        if (!(result instanceof ZnodeChangeResult.Failed(CoordinationError error))) {
            done.accept(true);
        } else if (retriesLeft == 0 || !isRetriable(error)) {
            done.accept(false);
        } else if (error == CoordinationError.NO_NODE) {
            createParents(cache, retry, () -> done.accept(false));
        } else {
            retry.run();
        }
    }

    @Override
    public Map<String, Integer> sizes() {
        Map<String, Integer> sizes = new TreeMap<>();
        ZnodeTree tree = coordination.tree();
        Znode root = tree.find(ROOT);
        if (root != null) {
            root.children()
                    .forEach(
                            cache ->
                                    sizes.put(
                                            URLDecoder.decode(cache.name(), StandardCharsets.UTF_8),
                                            cache.children().size()));
        }
        return sizes;
    }

    @Override
    public List<String> keys(String cache) {
        List<String> keys = new ArrayList<>();
        Znode parent = coordination.tree().find(ROOT + "/" + encodeSegment(cache));
        if (parent != null) {
            parent.children()
                    .forEach(
                            key -> keys.add(URLDecoder.decode(key.name(), StandardCharsets.UTF_8)));
        }
        return keys;
    }

    @Override
    public KeyStatus status(String cache, String key) {
        CacheEntry entry = entry(cache, key);
        KeyStatus.State state =
                switch (entry.expiresAtMs() > clock.wallMs() ? entry.kind() : Kind.NONE) {
                    case TEXT -> KeyStatus.State.CACHED;
                    case TASK -> KeyStatus.State.LOADING;
                    case NONE -> KeyStatus.State.EXPIRED;
                };
        return new KeyStatus(state, entry.expiresAtMs());
    }

    private CacheEntry entry(String cache, String key) {
        Znode node = coordination.tree().find(path(cache, key));
        return node == null ? CacheEntry.EMPTY : CacheEntry.decode(node.data());
    }
}
