package io.mainstay.messaging.client;

import io.mainstay.common.memory.HeapSize;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.MessageSpan;
import io.mainstay.messaging.api.MessagingProtocol;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.Transaction;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientPublisher.Admitted;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Buffers publishes and settlements until a commit; see [QueueSession#commit] for what is atomic. It ends with one commit or rollback.
public final class ClientTransaction {
    /// The heap that a decoded header takes besides its name and value.
    private static final int HEADER_OVERHEAD_BYTES = 128;

    /// The open transactions of a connection, which share its limits.
    static final class Budget {
        final Set<ClientTransaction> open = new HashSet<>();
        private long items;
        private long bytes;
        private long paddingBytes;
        private final LargeBufferAccount memory;

        Budget(ClientQuotas quotas, MessagingProtocol protocol) {
            memory = quotas.newTransactionAccount(protocol);
        }

        long countedBytes() {
            return memory.countedBytes();
        }
    }

    record Settled(ClientConsumer consumer, long tag, long sequence, Settlement settlement) {}

    private final BrokerClient client;
    private final Budget budget;
    private final GatedCommitter committer;
    private final List<Admitted> publishes = new ArrayList<>();
    private final List<Settled> settlements = new ArrayList<>();
    private long bytes;
    private long paddingBytes;
    private boolean ended;

    ClientTransaction(BrokerClient client, Budget budget) {
        this.client = client;
        this.budget = budget;
        this.committer = new GatedCommitter(client.core, client::isClosed);
    }

    /// Authorizes, routes and buffers a message.
    ///
    /// @return false if it is routed to no queue
    public boolean publish(ComposedMessage message) throws ClientException {
        return buffer(message, null);
    }

    /// Buffers a message for [ClientPublisher#schedule].
    public boolean schedule(ComposedMessage message) throws ClientException {
        return buffer(message, client.publisher().routeScheduled(message));
    }

    private boolean buffer(ComposedMessage message, @Nullable List<QueueView> targets)
            throws ClientException {
        checkCapacity();
        if (HeldPublishHandler.handles(message.decodedProperties())
                || ClientPublisher.isDirectReply(message)) {
            throw new ClientException(
                    Kind.UNSUPPORTED,
                    "a transaction cannot contain direct replies, or messages with x-hold, x-commit or x-rollback");
        }
        long size =
                (long) message.bodyBytes()
                        + message.properties().remaining()
                        + (long) HEADER_OVERHEAD_BYTES
                                * message.decodedProperties().headers().values().size();
        long padding = HeapSize.paddingOf(message.bodyBytes());
        budget.memory.growTo(budget.bytes + budget.paddingBytes + size + padding);
        Admitted admitted = client.publisher().admit(message, targets, false);
        publishes.add(admitted);
        size += (long) Long.BYTES * admitted.targets().size();
        bytes += size;
        budget.bytes += size;
        paddingBytes += padding;
        budget.paddingBytes += padding;
        budget.items++;
        return !admitted.targets().isEmpty();
    }

    /// Buffers a settlement; see [ClientConsumer#settle].
    public boolean settle(
            ClientConsumer consumer, long tag, boolean multiple, Settlement settlement)
            throws ClientException {
        checkCapacity();
        // A stream never redelivers to the same reader.
        Settlement effective =
                consumer.queue().type() == QueueView.Type.STREAM ? Settlement.ACK : settlement;
        return consumer.remove(
                tag,
                multiple,
                (removed, _, sequence) -> {
                    settlements.add(new Settled(consumer, removed, sequence, effective));
                    budget.items++;
                });
    }

    private void checkCapacity() throws ClientException {
        if (ended) {
            throw endedError();
        }
        long maxBytes = client.core.services().transactionMaxBytes();
        if (budget.items >= ClientQuotas.TRANSACTION_ITEMS || budget.bytes >= maxBytes) {
            throw new ClientException(
                    Kind.LIMIT_REACHED,
                    "the connection's open transactions exceed the limit of %s messages or %s bytes"
                            .formatted(ClientQuotas.TRANSACTION_ITEMS, maxBytes));
        }
    }

    private static ClientException endedError() {
        return new ClientException(Kind.INVALID, "the transaction has already ended");
    }

    /// If the commit fails, the deliveries that it did not settle are requeued.
    public CompletableFuture<Void> commit() {
        if (ended) {
            return CompletableFuture.failedFuture(endedError());
        }
        Transaction work = seal();
        CompletableFuture<Void> result = new CompletableFuture<>();
        if (work.publishes().isEmpty() && work.settlements().isEmpty()) {
            onCommitted(true, result);
        } else {
            committer.commit(work, success -> onCommitted(success, result));
        }
        return result;
    }

    /// Takes these settlements back.
    void exclude(List<Settled> others) {
        Set<Settled> excluded = new HashSet<>(settlements);
        excluded.retainAll(new HashSet<>(others));
        settlements.reversed().stream()
                .filter(excluded::contains)
                .forEach(each -> each.consumer.restore(each.tag, each.sequence));
        settlements.removeAll(excluded);
        budget.items -= excluded.size();
    }

    /// Ends the buffering, and returns the work.
    Transaction seal() {
        ended = true;
        List<Transaction.PendingPublish> routed = new ArrayList<>();
        for (Admitted admitted : publishes) {
            if (client.publisher().recordRouting(admitted)) {
                routed.add(new Transaction.PendingPublish(admitted.message(), admitted.targets()));
            }
        }
        List<Transaction.PendingSettlement> settled =
                settlements.stream()
                        .map(
                                each ->
                                        new Transaction.PendingSettlement(
                                                each.consumer.queue(),
                                                each.consumer.handle(),
                                                each.sequence,
                                                each.settlement))
                        .toList();
        client.flush();
        return new Transaction(routed, settled);
    }

    /// Frees a sealed transaction that has become a part of an XA branch, or has failed to. Its
    /// deliveries are unacked again, and are returned.
    List<Settled> releaseToBranch(boolean isStored) {
        publishes.forEach(each -> PublishSpans.onCommitCompleted(each.span(), isStored));
        List<Settled> deliveries = List.copyOf(settlements);
        restoreDeliveries();
        settlements.forEach(each -> each.consumer.requeueIfClosed());
        release();
        return deliveries;
    }

    private void onCommitted(boolean success, CompletableFuture<Void> result) {
        publishes.forEach(each -> PublishSpans.onCommitCompleted(each.span(), success));
        if (success) {
            settlements.forEach(each -> each.consumer.onSettled(each.tag, each.settlement));
            release();
            result.complete(null);
        } else {
            requeueDeliveries();
            release();
            result.completeExceptionally(
                    new ClientException(
                            Kind.UNKNOWN, "the commit failed, and may have taken effect"));
        }
    }

    /// Drops the messages. The deliveries are unacked again under their tags, or requeued if their consumer has closed.
    public void rollback() {
        if (!ended) {
            ended = true;
            publishes.forEach(
                    each -> PublishSpans.end(each.span(), MessageSpan.Outcome.ROLLED_BACK));
            restoreDeliveries();
            settlements.forEach(each -> each.consumer.requeueIfClosed());
            release();
        }
    }

    /// Skips a message that the queue has already requeued and delivered again, which would otherwise be taken from its consumer.
    private void requeueDeliveries() {
        Map<ClientConsumer, Set<Long>> redelivered = new HashMap<>();
        for (Settled each : settlements) {
            each.consumer.onSettled(each.tag, Settlement.REQUEUE);
            if (!client.isClosed()
                    && !redelivered
                            .computeIfAbsent(each.consumer, ClientConsumer::unackedSequences)
                            .contains(each.sequence)) {
                each.consumer.handle().settle(each.sequence, each.sequence, Settlement.REQUEUE);
            }
        }
    }

    private void restoreDeliveries() {
        settlements.reversed().forEach(each -> each.consumer.restore(each.tag, each.sequence));
    }

    /// The commit of a closed connection may never get a result.
    void abandon() {
        rollback();
        committer.leaveGate();
        budget.memory.shrinkTo(0);
    }

    private void release() {
        budget.open.remove(this);
        budget.items -= publishes.size() + settlements.size();
        budget.bytes -= bytes;
        budget.paddingBytes -= paddingBytes;
        paddingBytes = 0;
        budget.memory.shrinkTo(budget.bytes + budget.paddingBytes);
        publishes.clear();
        settlements.clear();
    }
}
