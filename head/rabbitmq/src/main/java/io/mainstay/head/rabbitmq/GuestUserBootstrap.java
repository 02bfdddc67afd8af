package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.api.UserSecret;
import io.mainstay.access.api.UserTags;
import io.mainstay.common.Result;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TopologyView.PermissionView;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Turns the implicit `guest` into a stored user before the first user is created through this API.
/// Clients that use guest/guest then keep working until an operator deletes that user, as in
/// RabbitMQ.
final class GuestUserBootstrap {

    private static final Logger LOG = LoggerFactory.getLogger(GuestUserBootstrap.class);
    static final String DEFAULT_VHOST = "/";
    private static final String ALL = ".*";

    /// The permission of guest in the default virtual host.
    static final PermissionView PERMISSION =
            new PermissionView(AccessLimits.GUEST, DEFAULT_VHOST, ALL, ALL, ALL);

    private GuestUserBootstrap() {}

    /// Completes with [Result.Applied] when other users can be created.
    static CompletableFuture<Result<Long>> persistGuest(ManagementServices services) {
        AccessControl access = services.access();
        if (access.isAuthRequired()) {
            return CompletableFuture.completedFuture(new Result.Applied<>(access.revision()));
        }
        warnAuthRequired(services);
        LOG.info(
                "Creating user {} with password {}: an administrator restricted to localhost, until it is deleted",
                AccessLimits.GUEST,
                AccessLimits.GUEST);
        CompletableFuture<Result<Long>> created = new CompletableFuture<>();
        access.putTaggedUser(
                AccessLimits.GUEST,
                List.of(UserTags.ADMINISTRATOR),
                new UserSecret.Password(AccessLimits.GUEST),
                created::complete);
        return created.thenCompose(
                outcome ->
                        outcome.isApplied()
                                ? grantGuestPermission(services).thenApply(granted -> outcome)
                                : CompletableFuture.completedFuture(outcome));
    }

    /// Logs a warning that explains why clients without credentials will now be rejected.
    static void warnAuthRequired(ManagementServices services) {
        if (!services.access().isAuthRequired()) {
            LOG.warn(
                    "Creating the first user through the RabbitMQ management API: messaging now requires credentials; other ports are unaffected");
        }
    }

    private static CompletableFuture<Result<TopologyUpdate>> grantGuestPermission(
            ManagementServices services) {
        TopologyView view = services.view();
        return view.vhost(DEFAULT_VHOST) == null
                        || view.permission(AccessLimits.GUEST, DEFAULT_VHOST) != null
                ? CompletableFuture.completedFuture(TopologyUpdate.UNCHANGED)
                : services.messaging()
                        .topology()
                        .change(
                                new TopologyChange.PutPermission(
                                        AccessLimits.GUEST, DEFAULT_VHOST, ALL, ALL, ALL));
    }
}
