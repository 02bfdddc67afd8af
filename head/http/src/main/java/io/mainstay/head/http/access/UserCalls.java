package io.mainstay.head.http.access;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AccessVersions;
import io.mainstay.access.api.Role;
import io.mainstay.access.api.UserInfo;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ChangedJson;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.service.DeletedUserCleanup;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// `/api/v1/users` and `/api/v1/users/{user}`: manages users. A generated password is returned
/// once, in the response, and can never be read again.
final class UserCalls {

    private static final int BODY_BYTES = 4 << 10;
    private static final String USERS = "/api/v1/users";
    private static final String USER = USERS + "/{user}";

    private final AccessControl access;
    private final boolean protectLastUser;
    private final @Nullable Messaging messaging;
    private final Supplier<List<String>> portsClosedByNewUser;

    /// @param protectLastUser whether to reject deleting the last user, which would lock out all
    ///     clients
    /// @param messaging holds the users' messaging permissions and limits; `null` without messaging
    /// @param portsClosedByNewUser the open ports that creating a non-CLIENT user closes
    UserCalls(
            AccessControl access,
            boolean protectLastUser,
            @Nullable Messaging messaging,
            Supplier<List<String>> portsClosedByNewUser) {
        this.portsClosedByNewUser = portsClosedByNewUser;
        this.access = access;
        this.protectLastUser = protectLastUser;
        this.messaging = messaging;
    }

    List<AdminRoute> routes() {
        return List.of(
                new AdminRoute(
                        HttpMethod.GET,
                        USERS,
                        AdminPermission.ADMINISTER,
                        ResponseType.pageOf(UserJson.class),
                        this::list),
                new AdminRoute(
                        HttpMethod.GET,
                        USER,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(UserJson.class),
                        this::show),
                new AdminRoute(
                        HttpMethod.PUT,
                        USER,
                        AdminPermission.ADMINISTER,
                        ResponseType.oneOf(ChangedUserJson.class, CreatedUserJson.class),
                        this::put),
                new AdminRoute(
                        HttpMethod.DELETE,
                        USER,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(ChangedJson.class),
                        this::remove));
    }

    private void list(AdminRequest request) {
        ListPager.of(UserJson.class, UserJson::name)
                .respond(request, access.users().stream().map(UserJson::of).toList());
    }

    private void show(AdminRequest request) {
        Optional<UserInfo> user = access.user(request.pathParam(0));
        if (user.isPresent()) {
            request.setVersion(AccessVersions.of(user.get()));
            request.respond(200, UserJson.of(user.get()));
        } else {
            respondNotFound(request);
        }
    }

    private record UserBody(
            @Nullable String role,
            @Nullable String password,
            @Nullable List<String> namespaces,
            @Nullable String home,
            boolean allowWeakPassword) {}

    private void put(AdminRequest request) {
        request.readBody(
                BODY_BYTES,
                UserBody.class,
                body -> {
                    Role role = parseRole(body.role());
                    String password = body.password();
                    List<String> namespaces = body.namespaces();
                    String home = body.home();
                    UserInfo existing = access.user(request.pathParam(0)).orElse(null);
                    // The local view selects the command and supplies omitted fields, so the
                    // condition must hold for it too.
                    WriteCondition condition = request.condition();
                    AccessControl conditional =
                            (body.allowWeakPassword() ? access.allowingWeakPasswords() : access)
                                    .when(condition);
                    if (!condition.holds(existing == null ? null : AccessVersions.of(existing))) {
                        request.rejectCondition(condition, "user " + request.pathParam(0));
                    } else if (existing == null) {
                        add(request, conditional, role, password, namespaces, home);
                    } else if (home != null) {
                        updateWithHome(
                                request, conditional, existing, role, password, namespaces, home);
                    } else {
                        update(request, conditional, existing, role, password, namespaces);
                    }
                });
    }

    private void add(
            AdminRequest request,
            AccessControl conditional,
            @Nullable Role requestedRole,
            @Nullable String requestedPassword,
            @Nullable List<String> requestedNamespaces,
            @Nullable String requestedHome)
            throws BadRequestException {
        Role role = requestedRole == null && !access.isAuthRequired() ? Role.ADMIN : requestedRole;
        if (role == null) {
            throw new BadRequestException("role", "role is missing", roleNames());
        }
        String name = request.pathParam(0);
        String password = requestedPassword == null ? access.newPassword() : requestedPassword;
        List<String> namespaces = requestedNamespaces == null ? List.of() : requestedNamespaces;
        boolean first = !access.isAuthRequired();
        List<String> closed = role == Role.CLIENT ? List.of() : portsClosedByNewUser.get();
        String generated = requestedPassword == null ? password : null;
        String home = Objects.requireNonNullElse(requestedHome, NamespaceName.DEFAULT);
        Consumer<Result<Long>> response =
                UserChangeResponses.responder(
                        request,
                        "new user "
                                + name
                                + " = "
                                + role
                                + namespaceSuffix(namespaces)
                                + homeSuffix(requestedHome),
                        201,
                        revision ->
                                new CreatedUserJson(
                                        name,
                                        role,
                                        namespaces,
                                        home,
                                        first,
                                        closed,
                                        generated,
                                        revision));
        if (home.equals(NamespaceName.DEFAULT)) {
            conditional.putUser(name, role, namespaces, password, response);
        } else {
            requireRightsInHome(home, namespaces);
            conditional.putUser(name, role, namespaces, home, password, response);
        }
    }

    /// Rejects a home in which the user could do nothing. `default` is exempt: it is the home of
    /// bound users that only use the registry and messaging.
    private static void requireRightsInHome(String home, List<String> namespaces)
            throws BadRequestException {
        if (!home.equals(NamespaceName.DEFAULT)
                && !namespaces.isEmpty()
                && !namespaces.contains(home)) {
            throw new BadRequestException(
                    "home",
                    "home '" + home + "' is not one of the user's namespaces",
                    String.join(", ", namespaces));
        }
    }

    private static String homeSuffix(@Nullable String home) {
        return home == null ? "" : " with home " + home;
    }

    /// Formats the namespaces for the audit log.
    private static String namespaceSuffix(List<String> namespaces) {
        return namespaces.isEmpty() ? "" : " in " + String.join(", ", namespaces);
    }

    private void update(
            AdminRequest request,
            AccessControl conditional,
            UserInfo existing,
            @Nullable Role role,
            @Nullable String password,
            @Nullable List<String> namespaces)
            throws BadRequestException {
        String name = existing.name();
        if (namespaces != null) {
            updateWithNamespaces(request, conditional, name, role, password, namespaces);
        } else if (role != null && password != null) {
            String description = "user " + name + " = " + role + " with a new password";
            conditional.putUser(name, role, password, responder(request, name, description));
        } else if (role != null) {
            conditional.changeRole(
                    name, role, responder(request, name, "user " + name + " = " + role));
        } else if (password != null) {
            conditional.changePassword(
                    name, password, responder(request, name, "new password of " + name));
        } else {
            throw new BadRequestException(
                    "body",
                    "the request has no field to change",
                    "role, password, namespaces, home");
        }
    }

    private void updateWithHome(
            AdminRequest request,
            AccessControl conditional,
            UserInfo existing,
            @Nullable Role requestedRole,
            @Nullable String password,
            @Nullable List<String> requestedNamespaces,
            String home)
            throws BadRequestException {
        String name = existing.name();
        Role role = Objects.requireNonNullElse(requestedRole, existing.role());
        List<String> namespaces =
                Objects.requireNonNullElse(
                        requestedNamespaces,
                        role == Role.ADMIN ? List.of() : existing.namespaces());
        requireRightsInHome(home, namespaces);
        if (requestedRole == null && password == null && requestedNamespaces == null) {
            conditional.changeHome(
                    name, home, responder(request, name, "user " + name + homeSuffix(home)));
        } else {
            String description =
                    "user "
                            + name
                            + " = "
                            + role
                            + namespaceSuffix(namespaces)
                            + homeSuffix(home)
                            + (password == null ? "" : " and a new password");
            conditional.putUser(
                    name, role, namespaces, home, password, responder(request, name, description));
        }
    }

    private void updateWithNamespaces(
            AdminRequest request,
            AccessControl conditional,
            String name,
            @Nullable Role role,
            @Nullable String password,
            List<String> namespaces)
            throws BadRequestException {
        String scope = namespaces.isEmpty() ? " in all namespaces" : namespaceSuffix(namespaces);
        if (role != null && password != null) {
            String description = "user " + name + " = " + role + scope + " with a new password";
            conditional.putUser(
                    name, role, namespaces, password, responder(request, name, description));
        } else if (role != null) {
            String description = "user " + name + " = " + role + scope;
            conditional.changeRole(name, role, namespaces, responder(request, name, description));
        } else if (password == null) {
            conditional.changeNamespaces(
                    name, namespaces, responder(request, name, "user " + name + scope));
        } else {
            throw new BadRequestException(
                    "role",
                    "role is required to change namespaces and password together",
                    roleNames());
        }
    }

    private static Consumer<Result<Long>> responder(
            AdminRequest request, String name, String description) {
        return UserChangeResponses.responder(
                request, description, 200, revision -> new ChangedUserJson(name, null, revision));
    }

    private static @Nullable Role parseRole(@Nullable String value) throws BadRequestException {
        return value == null ? null : requireRole(value);
    }

    static Role requireRole(String value) throws BadRequestException {
        for (Role role : Role.values()) {
            if (role.name().equals(value)) {
                return role;
            }
        }
        throw new BadRequestException(
                "role", "role has an invalid value: '" + value + "'", roleNames());
    }

    private static String roleNames() {
        return Arrays.toString(Role.values());
    }

    private void remove(AdminRequest request) {
        String name = request.pathParam(0);
        if (protectLastUser && access.users().size() == 1 && access.user(name).isPresent()) {
            request.respondError(
                    409,
                    "LAST_USER",
                    name
                            + " is the last user and cannot be deleted, because other machines can reach this node",
                    "deleting the last user on a node bound to loopback");
            return;
        }
        Consumer<Result<Long>> response =
                UserChangeResponses.responder(
                        request, "removal of user " + name, 200, ChangedJson::new);
        access.removeUser(
                name,
                outcome -> {
                    boolean removed =
                            outcome.isApplied() || outcome.isRejectedAs(Result.Kind.NOT_FOUND);
                    if (messaging != null && removed) {
                        DeletedUserCleanup.removePermissionsAndLimits(messaging.topology(), name)
                                .thenRun(() -> response.accept(outcome));
                    } else {
                        response.accept(outcome);
                    }
                });
    }

    private static void respondNotFound(AdminRequest request) {
        request.respondError(404, "no-user", "user not found: " + request.pathParam(0), "");
    }
}
