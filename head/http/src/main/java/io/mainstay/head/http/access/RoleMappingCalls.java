package io.mainstay.head.http.access;

import io.mainstay.access.api.Role;
import io.mainstay.access.api.RoleMapping;
import io.mainstay.access.api.RoleMappings;
import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ChangedJson;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.ResponseType;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/// `/api/v1/role-mappings`: gives roles to the groups and service accounts of identity providers.
record RoleMappingCalls(RoleMappings mappings) {
    private static final int BODY_BYTES = 16 << 10;
    private static final String MAPPINGS = "/api/v1/role-mappings";
    private static final String MAPPING = MAPPINGS + "/{subject}";

    /// See [RoleMapping].
    record RoleMappingJson(
            String subject, Role role, List<String> namespaces, String home, List<String> vhosts) {
        static RoleMappingJson of(RoleMapping mapping) {
            return new RoleMappingJson(
                    mapping.subject(),
                    mapping.role(),
                    mapping.namespaces(),
                    mapping.home(),
                    mapping.vhosts());
        }
    }

    /// @param subject lets a client send back what it has read
    private record RoleMappingBody(
            @Nullable String subject,
            String role,
            @Nullable List<String> namespaces,
            @Nullable String home,
            @Nullable List<String> vhosts) {}

    List<AdminRoute> routes() {
        return List.of(
                new AdminRoute(
                        HttpMethod.GET,
                        MAPPINGS,
                        AdminPermission.ADMINISTER,
                        ResponseType.pageOf(RoleMappingJson.class),
                        this::list),
                new AdminRoute(
                        HttpMethod.GET,
                        MAPPING,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(RoleMappingJson.class),
                        this::show),
                new AdminRoute(
                        HttpMethod.PUT,
                        MAPPING,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(ChangedJson.class),
                        request ->
                                request.readBody(
                                        BODY_BYTES,
                                        RoleMappingBody.class,
                                        body -> put(request, body))),
                new AdminRoute(
                        HttpMethod.DELETE,
                        MAPPING,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(ChangedJson.class),
                        this::remove));
    }

    private void list(AdminRequest request) {
        ListPager.of(RoleMappingJson.class, RoleMappingJson::subject)
                .respond(request, mappings.all().stream().map(RoleMappingJson::of).toList());
    }

    private void show(AdminRequest request) {
        String subject = request.pathParam(0);
        if (mappings.find(subject) instanceof RoleMapping mapping) {
            request.setVersion(WriteCondition.versionOf(RoleMapping.CODEC, mapping));
            request.respond(200, RoleMappingJson.of(mapping));
        } else {
            request.respondError(404, "NOT_FOUND", "role mapping " + subject + " not found", "");
        }
    }

    private void put(AdminRequest request, RoleMappingBody body) throws BadRequestException {
        if (body.subject() instanceof String subject
                && !subject.equalsIgnoreCase(request.pathParam(0))) {
            throw new BadRequestException(
                    "subject", "subject differs from the path", request.pathParam(0));
        }
        RoleMapping mapping =
                new RoleMapping(
                        request.pathParam(0),
                        UserCalls.requireRole(body.role()),
                        Objects.requireNonNullElse(body.namespaces(), List.of()),
                        Objects.requireNonNullElse(body.home(), ""),
                        Objects.requireNonNullElse(body.vhosts(), List.of()));
        String description =
                "role mapping %s = %s in %s with home %s and virtual hosts %s"
                        .formatted(
                                mapping.subject(),
                                mapping.role(),
                                mapping.namespaces().isEmpty()
                                        ? "all namespaces"
                                        : mapping.namespaces(),
                                mapping.effectiveHome(),
                                mapping.effectiveVhosts());
        mappings.put(request.condition(), mapping, responder(request, description));
    }

    private void remove(AdminRequest request) {
        String subject = request.pathParam(0);
        mappings.remove(subject, responder(request, "removal of role mapping " + subject));
    }

    private static Consumer<Result<Long>> responder(AdminRequest request, String description) {
        return request.audited(
                description,
                result ->
                        request.respondTo(
                                result,
                                revision -> request.respond(200, new ChangedJson(revision))));
    }
}
