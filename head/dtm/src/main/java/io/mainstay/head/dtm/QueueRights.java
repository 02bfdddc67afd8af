package io.mainstay.head.dtm;

import io.mainstay.access.api.Role;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.Principal;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.transactions.api.Branch;

import java.util.List;
import java.util.function.Supplier;

/// Whether somebody who begins a transaction may publish where its branches are, by the permissions that AMQP's clients have.
///
/// @param topology the present one
record QueueRights(Authenticator users, Supplier<TopologyView> topology) {

    /// RabbitMQ's name of the default exchange where permissions look at it.
    private static final String DEFAULT_EXCHANGE = "amq.default";

    /// @throws BadTransException if not
    void check(Principal who, String question, List<Branch> branches) throws BadTransException {
        check(who, question);
        for (Branch branch : branches) {
            check(who, branch.forward().target());
            check(who, branch.backward().target());
        }
    }

    private void check(Principal who, String target) throws BadTransException {
        if (!QueueAddress.is(target) || !users.required()) {
            return;
        }
        QueueAddress address;
        try {
            address = QueueAddress.of(target);
        } catch (IllegalArgumentException none) {
            throw new BadTransException(String.valueOf(none.getMessage()));
        }
        TopologyView view = topology.get();
        boolean everything =
                who.role() == Role.ADMIN && view.permission(who.name(), address.vhost()) == null;
        String exchange = address.exchange().isEmpty() ? DEFAULT_EXCHANGE : address.exchange();
        if (!everything && !view.isPermitted(who.name(), address.vhost(), Operation.WRITE, exchange)) {
            throw new BadTransException(
                    "the user %s may not publish to exchange '%s' in virtual host '%s'"
                            .formatted(who.shown(), exchange, address.vhost()));
        }
    }
}
