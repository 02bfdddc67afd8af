package io.mainstay.head.openwire;

import io.mainstay.head.openwire.wire.OpenWireId;
import io.mainstay.head.openwire.wire.OpenWireRequest;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.ClientTransaction;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/// The open transactions of a connection. Confined to the event loop.
///
/// Clients get no response to the sends and acks of a transaction, so a failure of one is kept and
/// rolls the commit back.
final class OpenWireTransactions {

    static final class OpenTransaction {
        private final ClientTransaction work;
        private final boolean maybeReplayed;
        private final Set<DispatchedMessages> ackedFrom = new HashSet<>();
        private @Nullable Long session;
        private @Nullable String rollbackReason;

        private OpenTransaction(ClientTransaction work, boolean maybeReplayed) {
            this.work = work;
            this.maybeReplayed = maybeReplayed;
        }

        ClientTransaction work() {
            return work;
        }

        void enlist(DispatchedMessages messages) {
            ackedFrom.add(messages);
        }

        @Nullable String rollbackReason() {
            return rollbackReason;
        }

        void onFinished(long id, boolean committed) {
            ackedFrom.forEach(messages -> messages.endTransaction(id, committed));
        }
    }

    private final OpenWireContext context;
    private final Map<Long, OpenTransaction> open = new HashMap<>();

    OpenWireTransactions(OpenWireContext context) {
        this.context = context;
    }

    /// Returns whether an open transaction may belong to a session. Clients report neither the
    /// acknowledgement mode of a session, nor the session of a transaction before it sends or acks.
    boolean mayBeOpenIn(long session) {
        return open.values().stream()
                .anyMatch(
                        transaction ->
                                transaction.session == null || transaction.session == session);
    }

    void begin(long id) throws ClientException {
        if (!open.containsKey(id)) {
            OpenWireRules.checkCount(open.size(), "open transactions");
            open.put(
                    id,
                    new OpenTransaction(
                            context.client().begin(), context.responder().isRestoring()));
        }
    }

    /// Removes a transaction, which the caller finishes.
    @Nullable OpenTransaction take(long id) {
        return open.remove(id);
    }

    /// Returns the transaction of a command from a producer or a consumer.
    OpenTransaction join(long id, OpenWireId member) throws ClientException {
        OpenTransaction transaction = open.get(id);
        if (transaction == null) {
            throw OpenWireRules.invalid("Transaction %d has not been started".formatted(id));
        }
        transaction.session = member.session();
        return transaction;
    }

    /// Reports the failure of a command that may be part of a transaction.
    void reject(OpenWireRequest request, long id, ClientException failure) {
        if (!setRollbackOnly(id, failure) || request.needsResponse()) {
            context.responder().reject(request, failure);
        }
    }

    /// Returns whether the transaction is open. Its commit then reports the failure.
    boolean setRollbackOnly(long id, ClientException failure) {
        OpenTransaction transaction = open.get(id);
        if (transaction != null && transaction.rollbackReason == null) {
            transaction.rollbackReason = String.valueOf(failure.getMessage());
        }
        return transaction != null;
    }

    /// Later commands do not wait for the commit, so that the sessions of a connection commit together.
    void commit(OpenWireRequest request, long id, Supplier<Set<Long>> consumingSessions) {
        OpenTransaction transaction = open.get(id);
        String reason =
                transaction == null
                        ? "it has not been started"
                        : findRollbackReason(transaction, consumingSessions);
        if (transaction == null || reason != null) {
            rollback(id);
            context.responder()
                    .reject(
                            request,
                            "TransactionRolledBackException",
                            "Transaction rolled back: " + reason);
            return;
        }
        open.remove(id);
        transaction.onFinished(id, true);
        var _ =
                transaction
                        .work
                        .commit()
                        .whenComplete(
                                (_, failure) -> {
                                    if (failure == null) {
                                        context.responder().succeed(request);
                                    } else {
                                        // After an error response, the client would redeliver
                                        // messages that it no longer holds.
                                        context.socket().fail(ClientException.of(failure));
                                    }
                                });
    }

    /// After a failover a client replays the sends of its open transactions, but not their acks.
    /// Committing such a transaction would publish its results and also redeliver its input.
    private static @Nullable String findRollbackReason(
            OpenTransaction transaction, Supplier<Set<Long>> consumingSessions) {
        if (transaction.rollbackReason != null || !transaction.maybeReplayed) {
            return transaction.rollbackReason;
        }
        Set<Long> consuming = consumingSessions.get();
        boolean mayLackAcks =
                transaction.session == null
                        ? !consuming.isEmpty()
                        : consuming.contains(transaction.session);
        return mayLackAcks ? "its acks may have been lost in a failover" : null;
    }

    /// The messages that it acked stay with the client, which redelivers them itself.
    void rollback(long id) {
        OpenTransaction transaction = open.remove(id);
        if (transaction != null) {
            transaction.work.rollback();
            transaction.onFinished(id, false);
        }
    }

    void rollbackAll() {
        List.copyOf(open.keySet()).forEach(this::rollback);
    }
}
