package io.mainstay.head.dtm;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.head.base.Authenticator;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.transactions.api.QueueAddress;
import io.mainstay.transactions.api.TransactionBranch;

import java.util.List;
import java.util.function.Supplier;

/// Checks that the user who begins a transaction may publish to its queue branches, using the same
/// permissions as AMQP clients.
///
/// @param topology supplies the current topology
record QueueBranchAuthorizer(Authenticator users, Supplier<TopologyView> topology) {

    /// @throws InvalidDtmRequestException if the user lacks a permission
    void check(Principal principal, String checkTarget, List<TransactionBranch> branches)
            throws InvalidDtmRequestException {
        check(principal, checkTarget);
        for (TransactionBranch branch : branches) {
            check(principal, branch.forward().target());
            check(principal, branch.backward().target());
        }
    }

    private void check(Principal principal, String target) throws InvalidDtmRequestException {
        if (!QueueAddress.isQueueAddress(target) || !users.isRequired()) {
            return;
        }
        QueueAddress address;
        try {
            address = QueueAddress.parse(target, principal.home());
        } catch (IllegalArgumentException invalid) {
            throw new InvalidDtmRequestException(String.valueOf(invalid.getMessage()));
        }
        TopologyView view = topology.get();
        boolean isUnrestricted =
                Authorizer.isAllowed(
                                principal,
                                Action.BYPASS_ACLS,
                                Resource.global(ResourceType.VHOST, address.vhost()))
                        && view.permission(principal.name(), address.vhost()) == null;
        String exchange = address.permissionName();
        if (!isUnrestricted
                && !address.isWritableBy(
                        principal.name(),
                        principal.hasMappedPermissions(address.vhost()),
                        Authorizer.topicWriter(principal),
                        view)) {
            AuditLog.denied(principal.name(), "write on " + address.describe(), "no permission");
            throw new InvalidDtmRequestException(
                    "User '%s' is not authorized to publish to exchange '%s' in virtual host '%s'"
                            .formatted(principal.displayName(), exchange, address.vhost()));
        }
    }
}
