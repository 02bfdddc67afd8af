package io.mainstay.head.http.router;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.stream.Collectors;

/// The action that an admin API route performs, and the resource that it performs it on. The
/// [Authorizer] decides on both before the route's handler runs.
///
/// @param action `null` only for [#OPEN]
public record AdminPermission(@Nullable Action action, ResourceResolver resource) {

    /// Derives the resource from a request's path and query.
    public interface ResourceResolver {
        Resource resolve(AdminRequest request) throws BadRequestException;
    }

    /// No permission: the route reveals nothing about the node, or is used to sign in.
    public static final AdminPermission OPEN = new AdminPermission(null, _ -> Resource.CLUSTER);

    /// Read the cluster's status. Also covers what users can do with their own account.
    public static final AdminPermission MONITOR_CLUSTER = onCluster(Action.MONITOR);

    public static final AdminPermission OPERATE_CLUSTER = onCluster(Action.OPERATE);
    public static final AdminPermission ADMINISTER = onCluster(Action.ADMINISTER);

    private static AdminPermission onCluster(Action action) {
        return new AdminPermission(action, _ -> Resource.CLUSTER);
    }

    /// Acts on the resource that the first path parameter names, in [AdminRequest#namespace].
    public static AdminPermission inRequestedNamespace(Action action, ResourceType type) {
        return new AdminPermission(
                action, request -> new Resource(type, request.namespace(), name(request)));
    }

    /// Acts on the service that the first path parameter names, in
    /// [AdminRequest#registryNamespace].
    public static AdminPermission onService(Action action) {
        return new AdminPermission(
                action,
                request ->
                        new Resource(
                                ResourceType.SERVICE, request.registryNamespace(), name(request)));
    }

    /// Acts on resources that are in no namespace, or whose namespace the handler authorizes.
    public static AdminPermission global(Action action, ResourceType type) {
        return new AdminPermission(action, _ -> Resource.global(type, ""));
    }

    /// Acts on a resource that all namespaces share, which a caller that is bound to some may not.
    public static AdminPermission acrossNamespaces(Action action) {
        // No namespace can have this name.
        return new AdminPermission(
                action, request -> new Resource(ResourceType.CLUSTER, "(all)", name(request)));
    }

    private static String name(AdminRequest request) {
        return request.pathParams().isEmpty() ? "" : request.pathParam(0);
    }

    public boolean isOpen() {
        return action == null;
    }

    /// Decides on a request. Responds with 403 and returns false if it is denied.
    ///
    /// @throws BadRequestException if the request names no valid resource. Only a caller whose role
    ///     and namespaces allow the request learns this.
    public boolean authorize(AdminRequest request) throws BadRequestException {
        if (action == null) {
            return true;
        }
        try {
            return request.authorize(action, resource.resolve(request));
        } catch (BadRequestException invalid) {
            Resource namespace =
                    new Resource(ResourceType.NAMESPACE, request.unvalidatedNamespace(), "");
            if (request.authorize(action, namespace)) {
                throw invalid;
            }
            return false;
        }
    }

    /// Returns the roles that include an action, for error messages.
    public static String rolesFor(Action action) {
        return Authorizer.rolesFor(action).stream()
                .map(Enum::name)
                .collect(Collectors.joining(", "));
    }
}
