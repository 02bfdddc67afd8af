package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.AccessConflict;
import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.HashAlgorithm;
import io.mainstay.access.api.UserInfo;
import io.mainstay.access.api.UserSecret;
import io.mainstay.access.api.UserTags;
import io.mainstay.common.Result;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TopologyView.PermissionView;
import io.mainstay.messaging.service.DeletedUserCleanup;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Handles `/api/users` and `/api/whoami`. These are the node's own users: a user created here can
/// also use other ports, with the role that its tags map to.
final class RabbitUserCalls {

    private static final int BODY_BYTES = 64 << 10;
    private static final String USERS = "/api/users";
    private static final String USER = USERS + "/{user}";

    private static final UserSecret.Hashed NO_HASH =
            new UserSecret.Hashed(HashAlgorithm.SHA_256.externalName(), "");

    private RabbitUserCalls() {}

    static List<ManagementRoute> routes() {
        return List.of(
                ManagementRoute.get(
                        "/api/whoami", RequiredUserTag.MANAGEMENT, RabbitUserCalls::whoami),
                ManagementRoute.get(USERS, RequiredUserTag.ADMINISTRATOR, RabbitUserCalls::list),
                ManagementRoute.get(
                        USERS + "/without-permissions",
                        RequiredUserTag.ADMINISTRATOR,
                        RabbitUserCalls::withoutPermissions),
                ManagementRoute.post(
                        USERS + "/bulk-delete",
                        RequiredUserTag.ADMINISTRATOR,
                        RabbitUserCalls::bulkDelete),
                ManagementRoute.get(USER, RequiredUserTag.ADMINISTRATOR, RabbitUserCalls::show),
                ManagementRoute.put(USER, RequiredUserTag.ADMINISTRATOR, RabbitUserCalls::put),
                ManagementRoute.delete(
                        USER, RequiredUserTag.ADMINISTRATOR, RabbitUserCalls::delete));
    }

    private static void whoami(RabbitRequest request) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", request.caller().name());
        fields.put("tags", request.caller().tags());
        fields.put("is_internal_user", true);
        request.respond(200, fields);
    }

    /// Returns `request` if the user named in its path exists, and fails with 404 otherwise.
    static RabbitRequest requireUser(RabbitRequest request) throws ManagementApiException {
        toJson(request.services(), request.pathParam("user"));
        return request;
    }

    static boolean exists(ManagementServices services, String name) {
        return allUsers(services).stream().anyMatch(user -> name.equals(user.get("name")));
    }

    private static Map<String, @Nullable Object> toJson(ManagementServices services, String name)
            throws ManagementApiException {
        for (Map<String, @Nullable Object> user : allUsers(services)) {
            if (name.equals(user.get("name"))) {
                return user;
            }
        }
        throw ManagementApiException.notFound();
    }

    /// While no users exist, lists the implicit guest user.
    private static List<Map<String, @Nullable Object>> allUsers(ManagementServices services) {
        AccessControl access = services.access();
        return access.isAuthRequired()
                ? access.users().stream().map(user -> toJson(user, services)).toList()
                : List.of(
                        toJson(
                                AccessLimits.GUEST,
                                NO_HASH,
                                List.of(UserTags.ADMINISTRATOR),
                                services.view()));
    }

    static Map<String, @Nullable Object> toJson(UserInfo user, ManagementServices services) {
        return toJson(
                user.name(),
                services.access().passwordHash(user.name()).orElse(NO_HASH),
                UserTags.of(user.role(), user.tags()),
                services.view());
    }

    private static Map<String, @Nullable Object> toJson(
            String name, UserSecret.Hashed hashed, List<String> tags, TopologyView view) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("name", name);
        boolean mainstayHash = HashAlgorithm.ARGON_2.externalName().equals(hashed.algorithm());
        fields.put("password_hash", mainstayHash ? "" : hashed.hash());
        fields.put(
                "hashing_algorithm",
                mainstayHash ? HashAlgorithm.SHA_256.externalName() : hashed.algorithm());
        if (mainstayHash) {
            // Use a separate field. RabbitMQ rejects a file with an unreadable hash, but ignores
            // unknown fields.
            fields.put(RabbitUserJson.MAINSTAY_HASH_FIELD, hashed.hash());
        }
        fields.put("tags", tags);
        fields.put(
                "limits", RabbitLimitCalls.toJson(view.userLimits().getOrDefault(name, Map.of())));
        return fields;
    }

    private static void list(RabbitRequest request) throws ManagementApiException {
        request.respondList(allUsers(request.services()));
    }

    private static void show(RabbitRequest request) throws ManagementApiException {
        request.respondItem(toJson(request.services(), request.pathParam("user")));
    }

    private static void withoutPermissions(RabbitRequest request) throws ManagementApiException {
        List<PermissionView> permissions = RabbitPermissionCalls.allPermissions(request.services());
        request.respondList(
                allUsers(request.services()).stream()
                        .filter(
                                user ->
                                        permissions.stream()
                                                .noneMatch(p -> p.user().equals(user.get("name"))))
                        .toList());
    }

    private static void put(RabbitRequest request) throws ManagementApiException {
        String name = request.pathParam("user");
        request.readBody(
                BODY_BYTES,
                body -> {
                    List<String> tags = RabbitUserJson.parseTags(body);
                    UserSecret secret = RabbitUserJson.parseSecret(body);
                    List<TopologyChange> limits =
                            RabbitLimitCalls.userLimits(name, body.node("limits"));
                    boolean isNew = request.services().access().user(name).isEmpty();
                    request.await(
                            put(request.services(), name, tags, secret, limits),
                            outcome -> {
                                AuditLog.log(
                                        request.caller().name(),
                                        "user " + name + " with tags " + tags,
                                        outcome);
                                RabbitErrorMapper.requireDone(outcome);
                                request.respondEmpty(isNew ? 201 : 204);
                            });
                });
    }

    /// Creates or updates a user; see [GuestUserBootstrap].
    ///
    /// @param limits the user's limits, applied once the user exists
    static CompletableFuture<Result<Long>> put(
            ManagementServices services,
            String name,
            List<String> tags,
            UserSecret secret,
            List<TopologyChange> limits) {
        return put(services, name, tags, secret)
                .thenCompose(
                        outcome ->
                                outcome.isApplied()
                                        ? applyAll(services, limits).thenApply(ignored -> outcome)
                                        : CompletableFuture.completedFuture(outcome));
    }

    /// Whether the update would change nothing. An update ends the user's browser sessions, which
    /// must not happen when the node's own export is imported again.
    private static boolean isUnchanged(
            AccessControl access, String name, List<String> tags, UserSecret secret) {
        return access.user(name)
                .filter(
                        user ->
                                Set.copyOf(UserTags.of(user.role(), user.tags()))
                                        .equals(Set.copyOf(tags)))
                .flatMap(user -> access.passwordHash(name))
                .filter(secret::equals)
                .isPresent();
    }

    private static CompletableFuture<Result<Long>> put(
            ManagementServices services, String name, List<String> tags, UserSecret secret) {
        if (isUnchanged(services.access(), name, tags, secret)) {
            return CompletableFuture.completedFuture(
                    new Result.Applied<>(services.access().revision()));
        }
        if (name.equals(AccessLimits.GUEST)) {
            GuestUserBootstrap.warnAuthRequired(services);
        }
        CompletableFuture<Result<Long>> ready =
                name.equals(AccessLimits.GUEST)
                        ? CompletableFuture.completedFuture(new Result.Applied<>(0L))
                        : GuestUserBootstrap.persistGuest(services);
        return ready.thenCompose(
                outcome -> {
                    if (!outcome.isApplied()) {
                        return CompletableFuture.completedFuture(outcome);
                    }
                    CompletableFuture<Result<Long>> created = new CompletableFuture<>();
                    services.access().putTaggedUser(name, tags, secret, created::complete);
                    return created;
                });
    }

    private static void delete(RabbitRequest request) throws ManagementApiException {
        String name = request.pathParam("user");
        request.await(
                remove(request, name),
                outcome -> {
                    RabbitErrorMapper.requireDone(outcome);
                    request.respondEmpty(204);
                });
    }

    private static CompletableFuture<Result<Long>> remove(RabbitRequest request, String name) {
        ManagementServices services = request.services();
        AccessControl access = services.access();
        if (!services.config().loopback()
                && access.users().size() == 1
                && access.user(name).isPresent()) {
            return CompletableFuture.completedFuture(
                    new Result.Rejected<>(
                            AccessConflict.LAST_ADMIN,
                            name
                                    + " is the last user and cannot be deleted while this node is reachable from other machines"));
        }
        CompletableFuture<Result<Long>> removed = new CompletableFuture<>();
        access.removeUser(name, removed::complete);
        return removed.thenCompose(
                outcome -> {
                    AuditLog.log(request.caller().name(), "removal of user " + name, outcome);
                    return outcome.isApplied() || outcome.isRejectedAs(Result.Kind.NOT_FOUND)
                            ? DeletedUserCleanup.removePermissionsAndLimits(
                                            services.messaging().topology(), name)
                                    .thenApply(ignored -> outcome)
                            : CompletableFuture.completedFuture(outcome);
                });
    }

    private static CompletableFuture<Void> applyAll(
            ManagementServices services, List<TopologyChange> changes) {
        return CompletableFuture.allOf(
                changes.stream()
                        .map(services.messaging().topology()::change)
                        .toArray(CompletableFuture[]::new));
    }

    private static void bulkDelete(RabbitRequest request) throws ManagementApiException {
        request.readBody(
                BODY_BYTES,
                body -> {
                    JsonNode users = body.node("users");
                    if (users == null || !users.isArray()) {
                        throw ManagementApiException.badRequest(
                                "key_missing: users, a list of names");
                    }
                    CompletableFuture<Result<Long>> all =
                            CompletableFuture.completedFuture(new Result.Applied<>(0L));
                    for (JsonNode user : users) {
                        String name = user.asString("");
                        all =
                                all.thenCompose(
                                        before ->
                                                before.isApplied()
                                                                || before.isRejectedAs(
                                                                        Result.Kind.NOT_FOUND)
                                                        ? remove(request, name)
                                                        : CompletableFuture.completedFuture(
                                                                before));
                    }
                    request.await(
                            all,
                            outcome -> {
                                if (!outcome.isRejectedAs(Result.Kind.NOT_FOUND)) {
                                    RabbitErrorMapper.requireDone(outcome);
                                }
                                request.respondEmpty(204);
                            });
                });
    }
}
