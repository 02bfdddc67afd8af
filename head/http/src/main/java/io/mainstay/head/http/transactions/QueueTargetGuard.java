package io.mainstay.head.http.transactions;

import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.transactions.api.QueueAddress;

import org.jspecify.annotations.Nullable;

/// Requires the permissions of an AMQP publisher from a bound operator that creates a job for a
/// queue, or decides a half message.
///
/// @param messaging `null` if this node has no queues
record QueueTargetGuard(@Nullable Messaging messaging) {

    /// Like the other `authorize`, for a target of any kind.
    boolean authorize(AdminRequest request, String target) throws BadRequestException {
        if (!QueueAddress.isQueueAddress(target)) {
            return true;
        }
        try {
            return authorize(request, QueueAddress.parse(target, request.namespace()));
        } catch (IllegalArgumentException invalid) {
            throw new BadRequestException("target", String.valueOf(invalid.getMessage()), "");
        }
    }

    /// Responds with 403 and returns false if the caller may not publish to the address.
    boolean authorize(AdminRequest request, QueueAddress address) {
        Principal user = request.principal();
        if (messaging == null
                || Authorizer.isClusterOperator(user)
                || address.isWritableBy(
                        user.name(),
                        user.hasMappedPermissions(address.vhost()),
                        Authorizer.topicWriter(user),
                        messaging.topology().view())) {
            return true;
        }
        request.denyByAcl("publish to " + address.describe());
        return false;
    }
}
