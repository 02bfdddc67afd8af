package io.mainstay.head.amqp10;

import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.messaging.client.ClientException;

import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.transactions.TransactionErrors;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;

/// The declared transactions of a connection, by id. Any session may use them.
final class TransactionTable {

    private final Map<Binary, DeclaredTransaction> byId = new HashMap<>();
    private long nextId;

    Binary add(DeclaredTransaction transaction) {
        Binary id = new Binary(ByteBuffer.allocate(Long.BYTES).putLong(nextId++).array());
        byId.put(id, transaction);
        return id;
    }

    DeclaredTransaction require(Binary id) throws ClientException {
        DeclaredTransaction transaction = byId.get(id);
        if (transaction == null) {
            throw new Amqp10Exception(
                    TransactionErrors.UNKNOWN_ID,
                    "The transaction is unknown or already discharged");
        }
        return transaction;
    }

    DeclaredTransaction remove(Binary id) throws ClientException {
        DeclaredTransaction transaction = require(id);
        byId.remove(id);
        return transaction;
    }

    /// Keeps the transaction that a delivery state names, if any, from committing.
    void doom(@Nullable DeliveryState state, String reason) {
        if (state instanceof TransactionalState transactional
                && byId.get(transactional.getTxnId()) instanceof DeclaredTransaction transaction) {
            transaction.doom(reason);
        }
    }

    void rollBackAll(CoordinatorLink coordinator) {
        for (Iterator<DeclaredTransaction> all = byId.values().iterator(); all.hasNext(); ) {
            DeclaredTransaction transaction = all.next();
            if (transaction.coordinator == coordinator) {
                all.remove();
                transaction.rollback();
            }
        }
    }
}
