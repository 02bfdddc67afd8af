package io.mainstay.head.amqp10;

import io.mainstay.head.amqp10.UnsettledDeliveries.Unsettled;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.ClientTransaction;

import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A local transaction, and the deliveries that have an outcome in it.
final class DeclaredTransaction {

    static final String REQUEUED = "a delivery in it was requeued when its link failed";

    private record Retired(Unsettled delivery, DeliveryState outcome) {}

    final CoordinatorLink coordinator;

    private final ClientTransaction work;
    private final List<Retired> retired = new ArrayList<>();

    /// The reason why the transaction can only roll back.
    private @Nullable String failure;

    DeclaredTransaction(CoordinatorLink coordinator, ClientTransaction work) {
        this.coordinator = coordinator;
        this.work = work;
    }

    void doom(String reason) {
        if (failure == null) {
            failure = reason;
        }
    }

    /// @return false if the message is routed to no queue
    boolean publish(ComposedMessage message, boolean delayed) throws ClientException {
        if (!delayed) {
            return work.publish(message);
        }
        work.schedule(message);
        return true;
    }

    /// Records the outcome of a delivery, which takes effect at the commit.
    void retire(Unsettled delivery, DeliveryState outcome) {
        retired.add(new Retired(delivery, outcome));
        try {
            if (!work.settle(
                    delivery.from(), delivery.tag(), false, delivery.settlementOf(outcome))) {
                doom(REQUEUED);
            }
        } catch (ClientException refused) {
            doom(refused.getMessage());
        }
    }

    /// Fails with `UNKNOWN` unless the transaction is known to be rolled back.
    CompletableFuture<Void> commit() {
        if (failure != null) {
            rollback();
            return CompletableFuture.failedFuture(new ClientException(Kind.INVALID, failure));
        }
        return work.commit()
                .whenComplete(
                        (_, error) -> {
                            for (Retired each : retired) {
                                each.delivery()
                                        .link()
                                        .session
                                        .unsettled
                                        .onDischarged(
                                                each.delivery(),
                                                error == null
                                                        ? each.outcome()
                                                        : new Modified(true, false));
                            }
                        });
    }

    void rollback() {
        work.rollback();
        for (Retired each : retired) {
            each.delivery().link().session.unsettled.onRolledBack(each.delivery());
        }
    }
}
