package io.mainstay.head.dtm;

import io.mainstay.access.api.Role;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.ClientPrincipal;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.transactions.api.TransactionBranch;

import java.util.List;
import java.util.function.Supplier;

/// Checks that the user who begins a transaction may publish to its queue branches, using the same
/// permissions as AMQP clients.
///
/// @param topology supplies the current topology
record QueueBranchAuthorizer(Authenticator users, Supplier<TopologyView> topology) {

    /// RabbitMQ's name for the default exchange in permission checks.
    private static final String DEFAULT_EXCHANGE = "amq.default";

    /// @throws InvalidDtmRequestException if the user lacks a permission
    void check(ClientPrincipal principal, String checkTarget, List<TransactionBranch> branches)
            throws InvalidDtmRequestException {
        check(principal, checkTarget);
        for (TransactionBranch branch : branches) {
            check(principal, branch.forward().target());
            check(principal, branch.backward().target());
        }
    }

    private void check(ClientPrincipal principal, String target) throws InvalidDtmRequestException {
        if (!QueueAddress.isQueueAddress(target) || !users.isRequired()) {
            return;
        }
        QueueAddress address;
        try {
            address = QueueAddress.parse(target);
        } catch (IllegalArgumentException invalid) {
            throw new InvalidDtmRequestException(String.valueOf(invalid.getMessage()));
        }
        TopologyView view = topology.get();
        boolean isUnrestricted =
                principal.role() == Role.ADMIN
                        && view.permission(principal.name(), address.vhost()) == null;
        String exchange = address.exchange().isEmpty() ? DEFAULT_EXCHANGE : address.exchange();
        if (!isUnrestricted
                && !view.isPermitted(
                        principal.name(), address.vhost(), Operation.WRITE, exchange)) {
            throw new InvalidDtmRequestException(
                    "User '%s' is not authorized to publish to exchange '%s' in virtual host '%s'"
                            .formatted(principal.displayName(), exchange, address.vhost()));
        }
    }
}
