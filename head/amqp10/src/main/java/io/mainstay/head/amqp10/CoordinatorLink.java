package io.mainstay.head.amqp10;

import io.mainstay.head.amqp10.message.MessageSections;
import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;

import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transactions.Declare;
import org.apache.qpid.protonj2.types.transactions.Declared;
import org.apache.qpid.protonj2.types.transactions.Discharge;
import org.apache.qpid.protonj2.types.transactions.TransactionErrors;
import org.apache.qpid.protonj2.types.transactions.TxnCapability;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/// Declares and discharges local transactions. Those still open when the link ends are rolled back.
final class CoordinatorLink extends ReceivingLink {

    private static final int MAX_REQUEST_BYTES = 4096;

    CoordinatorLink(Amqp10Session session, Attach request) {
        super(session, request, MAX_REQUEST_BYTES);
    }

    @Override
    void onAttach(Attach request) {
        acceptTarget(
                new Coordinator()
                        .setCapabilities(
                                TxnCapability.LOCAL_TXN,
                                TxnCapability.MULTI_TXNS_PER_SSN,
                                TxnCapability.MULTI_SSNS_PER_TXN),
                null);
    }

    @Override
    void onMessage(Incoming delivery, MessageSections message) throws ClientException {
        if (delivery.settled()) {
            throw Amqp10Exception.illegalState(
                    "A request to the coordinator must not be sent settled");
        }
        switch (message.decodeValue()) {
            case Declare declare when declare.getGlobalId() == null ->
                    settle(
                            delivery,
                            new Declared()
                                    .setTxnId(
                                            connection.transactions.add(
                                                    new DeclaredTransaction(
                                                            this, connection.client().begin()))));
            case Discharge discharge when discharge.getFail() -> {
                connection.transactions.remove(discharge.getTxnId()).rollback();
                settle(delivery, Accepted.getInstance());
            }
            case Discharge discharge -> {
                // Not awaited, so that the sessions of a connection commit concurrently.
                var _ =
                        connection
                                .transactions
                                .remove(discharge.getTxnId())
                                .commit()
                                .whenComplete((_, error) -> onCommitted(delivery, error));
            }
            case null, default ->
                    throw new ClientException(
                            Kind.UNSUPPORTED,
                            "The coordinator only declares and discharges local transactions");
        }
    }

    private void onCommitted(Incoming delivery, @Nullable Throwable failure) {
        ClientException error = failure == null ? null : ClientException.of(failure);
        if (error == null) {
            settle(delivery, Accepted.getInstance());
        } else if (error.kind() == Kind.UNKNOWN) {
            // Clients take any rejection for a rollback. Only a lost connection leaves them in
            // doubt.
            connection.fail(error);
        } else {
            reject(
                    delivery,
                    new Amqp10Exception(
                            TransactionErrors.TRANSACTION_ROLLBACK,
                            "Transaction was rolled back: " + error.getMessage()));
        }
    }

    @Override
    CompletableFuture<Void> release(Ending ending) {
        connection.transactions.rollBackAll(this);
        return super.release(ending);
    }
}
