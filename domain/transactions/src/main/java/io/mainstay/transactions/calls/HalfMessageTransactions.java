package io.mainstay.transactions.calls;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.HalfMessageStore;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.InternalTransactions;
import io.mainstay.transactions.api.QueueAddress;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionLimits;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionPolicy;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Stores the half messages of AMQP clients (messages held until their sender commits) as global
/// transactions with one branch, which publishes the message. The payload is `properties.body`,
/// both parts in base64. The gid is the start of the message id, `@`, and a digest of the
/// [MessageKey]. Before [Feature#SCOPED_HALF_MESSAGES], it is the message id.
public record HalfMessageTransactions(
        GlobalTransactionCoordinator transactions, FeatureGate features)
        implements HalfMessageStore {

    /// The entry of the transaction's headers with the message id, which the check-back request names.
    static final String ID_HEADER = "x-hold-id";

    private static final String BRANCH = "01";
    private static final int DIGEST_BYTES = 16;
    private static final int MAX_ID_CHARS = TransactionLimits.MAX_GID_LENGTH - 1 - 2 * DIGEST_BYTES;

    @Override
    public HalfMessageStore in(String namespace) {
        return new HalfMessageTransactions(transactions.in(namespace), features);
    }

    @Override
    public void prepare(PreparedMessage held, Consumer<Boolean> done) {
        MessageKey key = held.key();
        ComposedMessage message = held.message();
        String target =
                new QueueAddress(key.vhost(), message.exchange(), message.routingKey())
                        .format(QueueAddress.MESSAGE_SCHEME);
        String checkTarget =
                new QueueAddress(key.vhost(), "", held.checkQueue()).format(QueueAddress.SCHEME);
        TransactionBranch branch =
                new TransactionBranch(
                        BRANCH,
                        payload(message),
                        List.of(),
                        BranchLeg.to(target),
                        BranchLeg.to(""));
        // A hold that is repeated across the finalization must find its first attempt.
        boolean isScoped =
                features.isEnabled(Feature.SCOPED_HALF_MESSAGES)
                        && transactions
                                .findLocal(key.id())
                                .filter(found -> belongsTo(found, key))
                                .isEmpty();
        transactions.prepare(
                new TransactionDraft(
                        isScoped ? scopedGid(key) : key.id(),
                        TransactionMode.MESSAGE,
                        isScoped ? policyWithId(key.id()) : transactions.defaultPolicy(),
                        checkTarget,
                        "",
                        key.user(),
                        List.of(branch)),
                // Preparing an open transaction again succeeds, whatever its message.
                outcome ->
                        done.accept(
                                outcome.map(
                                                stored ->
                                                        belongsTo(stored, key)
                                                                && hasMessage(stored, branch))
                                        .orElse(false)));
    }

    private static String scopedGid(MessageKey key) {
        String id = key.id();
        String scoped =
                key.vhost().length()
                        + " "
                        + key.user().length()
                        + " "
                        + key.vhost()
                        + key.user()
                        + id;
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-256")
                            .digest(scoped.getBytes(StandardCharsets.UTF_8));
            return id.substring(0, Math.min(id.length(), MAX_ID_CHARS))
                    + "@"
                    + HexFormat.of().formatHex(digest, 0, DIGEST_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256", e);
        }
    }

    private TransactionPolicy policyWithId(String id) {
        TransactionPolicy policy = transactions.defaultPolicy();
        return new TransactionPolicy(
                policy.timeoutMs(),
                policy.requestMs(),
                policy.retryMs(),
                policy.maxRetryMs(),
                policy.parkAfterMs(),
                policy.retryLimit(),
                policy.delayMs(),
                new TreeMap<>(Map.of(ID_HEADER, id)));
    }

    private static boolean belongsTo(GlobalTransaction found, MessageKey key) {
        return found.user().equals(key.user())
                && InternalTransactions.isHalfMessage(found)
                && QueueAddress.parse(found.branches().getFirst().forward().target())
                        .vhost()
                        .equals(key.vhost());
    }

    /// Ignores the properties, because a retry may have another timestamp.
    private static boolean hasMessage(GlobalTransaction found, TransactionBranch expected) {
        TransactionBranch stored = found.branches().getFirst();
        return stored.forward().target().equals(expected.forward().target())
                && stored.payload()
                        .endsWith(expected.payload().substring(expected.payload().indexOf('.')));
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
    public void resolve(MessageKey key, boolean send, Consumer<Boolean> done) {
        // Another node may have seen the finalization first, so both gids are always tried.
        String gid = scopedGid(key);
        if (transactions.findLocal(gid).isPresent()) {
            decide(gid, send, done);
            return;
        }
        // The local replica may lag, or the transaction is stored on other nodes.
        transactions.read(
                gid,
                scoped -> {
                    if (scoped.isApplied()) {
                        decide(gid, send, done);
                    } else if (scoped.isRejectedAs(Result.Kind.NOT_FOUND)) {
                        resolveUnscoped(key, send, done);
                    } else {
                        done.accept(false);
                    }
                });
    }

    private void resolveUnscoped(MessageKey key, boolean send, Consumer<Boolean> done) {
        transactions.read(
                key.id(),
                found -> {
                    if (found.map(stored -> belongsTo(stored, key)).orElse(false)) {
                        decide(key.id(), send, done);
                    } else {
                        done.accept(false);
                    }
                });
    }

    /// The transaction must exist: submitting an unknown gid would create one without a message.
    private void decide(String id, boolean send, Consumer<Boolean> done) {
        Consumer<Result<GlobalTransaction>> decided = outcome -> done.accept(outcome.isApplied());
        if (!send) {
            transactions.abort(id, "rolled back by the publisher", decided);
            return;
        }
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
