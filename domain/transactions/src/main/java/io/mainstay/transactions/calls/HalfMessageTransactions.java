package io.mainstay.transactions.calls;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.HalfMessageStore;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.QueueAddress;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionMode;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;

/// Stores the half messages of AMQP clients (messages held until their sender commits) as global
/// transactions with one branch, which publishes the message. The payload is `properties.body`,
/// both parts in base64. The half message's id is the transaction's id (gid).
public record HalfMessageTransactions(GlobalTransactionCoordinator transactions)
        implements HalfMessageStore {

    private static final String BRANCH = "01";

    @Override
    public HalfMessageStore in(String namespace) {
        return new HalfMessageTransactions(transactions.in(namespace));
    }

    @Override
    public void prepare(PreparedMessage held, Consumer<Boolean> done) {
        ComposedMessage message = held.message();
        String target =
                new QueueAddress(held.vhost(), message.exchange(), message.routingKey())
                        .format(QueueAddress.MESSAGE_SCHEME);
        String checkTarget =
                new QueueAddress(held.vhost(), "", held.checkQueue()).format(QueueAddress.SCHEME);
        transactions.prepare(
                new TransactionDraft(
                        held.id(),
                        TransactionMode.MESSAGE,
                        transactions.defaultPolicy(),
                        checkTarget,
                        "",
                        held.user(),
                        List.of(
                                new TransactionBranch(
                                        BRANCH,
                                        payload(message),
                                        List.of(),
                                        BranchLeg.to(target),
                                        BranchLeg.to("")))),
                outcome -> done.accept(outcome.isApplied()));
    }

    private static String payload(ComposedMessage message) {
        ByteBuffer properties = message.decodedProperties().stored();
        byte[] propertyBytes = new byte[properties.remaining()];
        properties.get(propertyBytes);
        Base64.Encoder base64 = Base64.getEncoder().withoutPadding();
        return base64.encodeToString(propertyBytes) + "." + base64.encodeToString(message.body());
    }

    /// Decodes a payload into a message for the given address.
    ///
    /// @throws IllegalArgumentException if the payload is malformed, which is possible because
    ///     other clients may have written it
    static ComposedMessage message(QueueAddress address, String payload) {
        int dot = payload.indexOf('.');
        if (dot < 0) {
            throw new IllegalArgumentException("the payload is not an encoded AMQP message");
        }
        Base64.Decoder base64 = Base64.getDecoder();
        try {
            MessageProperties properties =
                    MessageProperties.ofStored(
                            ByteBuffer.wrap(base64.decode(payload.substring(0, dot))));
            return new ComposedMessage(
                    address.exchange(),
                    address.routingKey(),
                    properties,
                    base64.decode(payload.substring(dot + 1)),
                    ttlMs(properties.expiration()),
                    null);
        } catch (FieldTableException malformed) {
            throw new IllegalArgumentException(
                    "the payload is not an encoded AMQP message: " + malformed.getMessage(),
                    malformed);
        }
    }

    private static long ttlMs(@Nullable String expiration) {
        return expiration != null && expiration.matches("\\d{1,10}")
                ? Math.min(Long.parseLong(expiration), ComposedMessage.MAX_TTL_MS)
                : -1;
    }

    @Override
    public void resolve(String id, boolean send, Consumer<Boolean> done) {
        Consumer<Result<GlobalTransaction>> decided = outcome -> done.accept(outcome.isApplied());
        if (!send) {
            transactions.abort(id, "rolled back by the publisher", decided);
            return;
        }
        // Submitting an unknown gid would create a new transaction without a message.
        if (transactions.findLocal(id).isPresent()) {
            submit(id, decided);
            return;
        }
        // The local replica may lag, or the transaction is stored on other nodes.
        transactions.read(
                id,
                found -> {
                    if (found.isApplied()) {
                        submit(id, decided);
                    } else {
                        done.accept(false);
                    }
                });
    }

    private void submit(String id, Consumer<Result<GlobalTransaction>> decided) {
        transactions.submit(
                new TransactionDraft(
                        id,
                        TransactionMode.MESSAGE,
                        transactions.defaultPolicy(),
                        "",
                        "",
                        "",
                        List.of()),
                decided);
    }
}
