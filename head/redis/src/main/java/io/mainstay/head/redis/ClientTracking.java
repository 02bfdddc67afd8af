package io.mainstay.head.redis;

import io.mainstay.access.api.Principal;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.RedisNumbers;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.TrackingOptions;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/// `CLIENT TRACKING` and its companions for one connection, and the sending of its invalidations.
/// Confined to the event loop.
final class ClientTracking {
    private static final Bytes CHANNEL = new Bytes(Bytes.latin1("__redis__:invalidate"));
    private static final List<String> FLAGS = List.of("bcast", "optin", "optout", "noloop");
    private static final int MAX_PREFIXES = 256;
    private static final int MAX_PREFIX_BYTES = 4_096;

    private record Request(Set<String> flags, Set<Bytes> prefixes, long redirectId) {}

    private final RedisConnection connection;

    /// Null while tracking is off.
    private @Nullable Request current;

    private @Nullable RedisConnection redirect;

    /// Whether an invalidation could not be sent to [#redirect].
    private boolean isRedirectBroken;

    /// Whether `CLIENT CACHING` applies to the next command or transaction.
    private boolean hasCachingException;

    ClientTracking(RedisConnection connection) {
        this.connection = connection;
    }

    static void register(CommandRouter router) {
        router.addDeferred(
                "client|tracking", -3, (connection, args) -> connection.tracking().configure(args));
        router.addDeferred(
                "client|caching",
                3,
                (connection, args) ->
                        connection.finish(
                                connection.tracking().setCaching(Replies.keyword(args[2]))));
        router.add(
                "client|getredir",
                2,
                (connection, _) -> Reply.of(connection.tracking().redirectId()));
        router.add("client|trackinginfo", 2, (connection, _) -> connection.tracking().describe());
    }

    /// Returns -1 while tracking is off, and 0 without a redirection.
    long redirectId() {
        return current == null ? -1 : current.redirectId;
    }

    private boolean has(String flag) {
        return current != null && current.flags.contains(flag);
    }

    boolean cachesNextCommand() {
        return has("optin") == hasCachingException;
    }

    void onCommandEnded() {
        hasCachingException = false;
    }

    private Reply setCaching(String choice) {
        if (current == null) {
            return Replies.error(
                    "CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled");
        }
        if (!Set.of("yes", "no").contains(choice)) {
            return Replies.SYNTAX_ERROR;
        }
        String mode = choice.equals("yes") ? "optin" : "optout";
        if (!has(mode)) {
            return Replies.error(
                    "CLIENT CACHING %S is only valid when tracking is enabled in %S mode."
                            .formatted(choice, mode));
        }
        hasCachingException = true;
        return Reply.OK;
    }

    private void configure(byte[][] args) {
        Request request = parse(args);
        String mode = Replies.keyword(args[2]);
        if (request == null || !Set.of("on", "off").contains(mode)) {
            connection.finish(Replies.SYNTAX_ERROR);
        } else if (mode.equals("off")) {
            stop();
            connection.finish(Reply.OK);
        } else if (conflict(request) instanceof String error) {
            connection.finish(Replies.error(error));
        } else {
            connection
                    .session()
                    .whenCurrent(
                            () -> connection.finishWith(start(request).thenCompose(this::confirm)),
                            connection::finish);
        }
    }

    /// Delays `OK` until the nodes that hold the keys track them.
    private CompletableFuture<Reply> confirm(Reply started) {
        CompletableFuture<Reply> confirmed = new CompletableFuture<>();
        if (started instanceof Reply.Failure) {
            confirmed.complete(started);
        } else {
            connection.session().replicateSubscriptions(confirmed::complete);
        }
        return confirmed;
    }

    private static @Nullable Request parse(byte[][] args) {
        Set<String> flags = new HashSet<>();
        Set<Bytes> prefixes = new TreeSet<>();
        long redirectId = 0;
        int at = 3;
        while (at < args.length) {
            String option = Replies.keyword(args[at++]);
            if (FLAGS.contains(option)) {
                flags.add(option);
            } else if (option.equals("prefix") && at < args.length) {
                prefixes.add(new Bytes(args[at++]));
            } else if (option.equals("redirect")
                    && redirectId == 0
                    && at < args.length
                    && RedisNumbers.parseLong(args[at++]) instanceof Long id) {
                redirectId = id;
            } else {
                return null;
            }
        }
        if (flags.contains("bcast") && prefixes.isEmpty()) {
            prefixes.add(new Bytes(new byte[0]));
        }
        return new Request(flags, prefixes, redirectId);
    }

    /// Adds the current prefixes to the request, and returns the error if it is invalid.
    private @Nullable String conflict(Request request) {
        boolean isBroadcast = request.flags.contains("bcast");
        boolean isOptIn = request.flags.contains("optin");
        boolean isOptOut = request.flags.contains("optout");
        if (!isBroadcast && !request.prefixes.isEmpty()) {
            return "PREFIX option requires BCAST mode to be enabled";
        }
        if (current != null && has("bcast") != isBroadcast) {
            return "You can't switch BCAST mode on/off before disabling tracking for this client, and then re-enabling it with a different mode.";
        }
        if (isBroadcast && (isOptIn || isOptOut)) {
            return "OPTIN and OPTOUT are not compatible with BCAST";
        }
        if (isOptIn && isOptOut) {
            return "You can't use both OPTIN and OPTOUT";
        }
        if ((isOptIn && has("optout")) || (isOptOut && has("optin"))) {
            return "You can't switch OPTIN/OPTOUT mode before disabling tracking for this client, and then re-enabling it with a different mode.";
        }
        request.prefixes.addAll(current == null ? Set.of() : current.prefixes);
        return request.prefixes.size() > MAX_PREFIXES
                        || request.prefixes.stream()
                                .anyMatch(prefix -> prefix.array().length > MAX_PREFIX_BYTES)
                ? "a client may track %d prefixes of %d bytes each"
                        .formatted(MAX_PREFIXES, MAX_PREFIX_BYTES)
                : null;
    }

    private CompletableFuture<Reply> start(Request request) {
        if (request.redirectId == 0) {
            return CompletableFuture.completedFuture(start(request, null));
        }
        Reply missing =
                Replies.error(
                        "The client ID you want redirect to does not exist at this node for this user");
        Principal user = connection.login().user();
        return connection.head().connections().stream()
                .filter(other -> other.details().id == request.redirectId)
                .findFirst()
                .map(
                        target ->
                                CompletableFuture.supplyAsync(
                                                () -> belongsTo(target, user), target.loop())
                                        .thenApplyAsync(
                                                isOwn ->
                                                        isOwn && connection.isOpen()
                                                                ? start(request, target)
                                                                : missing,
                                                connection.loop()))
                .orElse(CompletableFuture.completedFuture(missing));
    }

    /// Runs on the target's event loop.
    private static boolean belongsTo(RedisConnection target, Principal user) {
        return target.isOpen()
                && target.login().isLoggedIn()
                && target.login().user().name().equals(user.name());
    }

    private Reply start(Request request, @Nullable RedisConnection target) {
        if (!connection
                .session()
                .setTracking(
                        new TrackingOptions(
                                List.copyOf(request.prefixes), request.flags.contains("noloop")))) {
            // The client may rely on its earlier prefixes, or on none.
            connection.drain();
            return new Reply.Failure(
                    "OOM the subscriptions and tracked prefixes of this node's clients fill their share of the heap");
        }
        current = request;
        redirect = target;
        isRedirectBroken = false;
        hasCachingException = false;
        return Reply.OK;
    }

    private void stop() {
        connection.session().setTracking(null);
        current = null;
        redirect = null;
        hasCachingException = false;
    }

    /// @param keys empty for all
    void onInvalidated(List<Bytes> keys) {
        if (current == null) {
            return;
        }
        Reply names =
                keys.isEmpty()
                        ? Reply.NULL
                        : new Reply.Array(
                                keys.stream().map(key -> Reply.bulk(key.array())).toList());
        RedisConnection target = redirect;
        if (target == null) {
            send(connection, names);
        } else {
            Principal user = connection.login().user();
            target.loop()
                    .execute(
                            () -> {
                                if (belongsTo(target, user)) {
                                    send(target, names);
                                } else {
                                    boolean isOpen = target.isOpen();
                                    connection
                                            .loop()
                                            .execute(() -> onRedirectBroken(target, isOpen, keys));
                                }
                            });
        }
    }

    private void onRedirectBroken(RedisConnection target, boolean isTargetOpen, List<Bytes> keys) {
        ClientTracking latest = connection.tracking();
        if (!target.equals(latest.redirect)) {
            // The client has changed or reset its tracking meanwhile.
            if (latest.current != null) {
                connection.onInvalidated(keys);
            }

            return;
        }
        isRedirectBroken = true;
        if (connection.isResp3()) {
            connection.push(Reply.bulk("tracking-redir-broken"), Reply.of(redirectId()));
        } else if (isTargetOpen) {
            // A RESP2 client drops its cache only when one of its two connections closes.
            connection.drain();
        }
    }

    private static void send(RedisConnection target, Reply keys) {
        if (target.isResp3()) {
            target.push(Reply.bulk("invalidate"), keys);
        } else if (target.isInSubscriberMode()) {
            target.push(Reply.bulk("message"), Reply.bulk(CHANNEL.array()), keys);
        }
    }

    private Reply describe() {
        List<String> flags = new ArrayList<>(List.of(current == null ? "off" : "on"));
        FLAGS.stream().filter(this::has).forEach(flags::add);
        if (hasCachingException) {
            flags.add(has("optin") ? "caching-yes" : "caching-no");
        }
        if (redirect != null && (isRedirectBroken || !redirect.channel().isActive())) {
            flags.add("broken_redirect");
        }
        return Replies.map(
                "flags",
                new Reply.SetOf(flags.stream().map(Reply::bulk).toList()),
                "redirect",
                redirectId(),
                "prefixes",
                current == null
                        ? Reply.EMPTY_ARRAY
                        : Replies.array(current.prefixes.stream().map(Bytes::toString).toArray()));
    }
}
