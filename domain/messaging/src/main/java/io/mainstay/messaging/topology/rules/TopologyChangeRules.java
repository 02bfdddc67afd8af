package io.mainstay.messaging.topology.rules;

import io.mainstay.common.Result.Rejected;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyChange.Bind;
import io.mainstay.messaging.api.TopologyChange.DeclareExchange;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyChange.DeleteExchange;
import io.mainstay.messaging.api.TopologyChange.DeletePermission;
import io.mainstay.messaging.api.TopologyChange.DeletePolicy;
import io.mainstay.messaging.api.TopologyChange.DeleteQueue;
import io.mainstay.messaging.api.TopologyChange.DeleteTopicPermission;
import io.mainstay.messaging.api.TopologyChange.DeleteUserLimit;
import io.mainstay.messaging.api.TopologyChange.DeleteVhost;
import io.mainstay.messaging.api.TopologyChange.DeleteVhostLimit;
import io.mainstay.messaging.api.TopologyChange.PutPermission;
import io.mainstay.messaging.api.TopologyChange.PutPolicy;
import io.mainstay.messaging.api.TopologyChange.PutTopicPermission;
import io.mainstay.messaging.api.TopologyChange.PutUserLimit;
import io.mainstay.messaging.api.TopologyChange.PutVhost;
import io.mainstay.messaging.api.TopologyChange.PutVhostLimit;
import io.mainstay.messaging.api.TopologyChange.Unbind;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.VhostProfile;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableCodec;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;

/// Validates the parts of a change that do not depend on the current topology: sizes, arguments and
/// patterns. Runs before a command is proposed.
public final class TopologyChangeRules {

    private TopologyChangeRules() {}

    /// Returns the rejection, or `null` if the change is valid.
    public static @Nullable Rejected<TopologyUpdate> validate(TopologyChange change) {
        String error = findError(change);
        if (error != null) {
            return new Rejected<>(MessagingError.PRECONDITION_FAILED, error);
        }
        return switch (change) {
            case DeclareQueue queue -> QueueRules.validate(queue);
            case PutPolicy policy -> PolicyRules.validate(policy);
            default -> null;
        };
    }

    private static @Nullable String findError(TopologyChange change) {
        return switch (change) {
            case DeclareExchange x ->
                    firstError(
                            validateNames(x.vhost(), x.name(), x.type()),
                            validateTable(x.arguments()));
            case DeleteExchange x -> validateNames(x.vhost(), x.name());
            case DeclareQueue q ->
                    firstError(
                            q.name().isEmpty() ? "queue name must not be empty" : null,
                            validateNames(q.vhost(), q.name(), q.owner()),
                            validateTable(q.arguments()));
            case DeleteQueue q -> validateNames(q.vhost(), q.name());
            case Bind b ->
                    firstError(
                            validateNames(b.vhost(), b.source(), b.destination(), b.routingKey()),
                            validateTable(b.arguments()));
            case Unbind b ->
                    firstError(
                            validateNames(b.vhost(), b.source(), b.destination(), b.routingKey()),
                            validateTable(b.arguments()));
            case PutVhost v ->
                    firstError(
                            v.name().isEmpty() ? "vhost name must not be empty" : null,
                            validateNames(v.name()),
                            validateProfile(v.profile()));
            case DeleteVhost v -> validateNames(v.name());
            case PutPermission p ->
                    firstError(
                            validateNames(p.user(), p.vhost()),
                            BoundedPattern.validate(p.configure()),
                            BoundedPattern.validate(p.write()),
                            BoundedPattern.validate(p.read()));
            case DeletePermission p -> validateNames(p.user(), p.vhost());
            case PutTopicPermission p ->
                    firstError(
                            validateNames(p.user(), p.vhost(), p.exchange()),
                            BoundedPattern.validate(p.write()),
                            BoundedPattern.validate(p.read()));
            case DeleteTopicPermission p -> validateNames(p.user(), p.vhost(), p.exchange());
            case PutPolicy p ->
                    firstError(validateNames(p.vhost(), p.name()), validateTable(p.definition()));
            case DeletePolicy p -> validateNames(p.vhost(), p.name());
            case PutVhostLimit l -> validateNames(l.vhost());
            case DeleteVhostLimit l -> validateNames(l.vhost());
            case PutUserLimit l -> validateNames(l.user());
            case DeleteUserLimit l -> validateNames(l.user());
        };
    }

    private static @Nullable String validateProfile(VhostProfile profile) {
        if (profile.description().length() > TopologyLimits.MAX_DESCRIPTION_LENGTH) {
            return "vhost description is too long (max %,d characters)"
                    .formatted(TopologyLimits.MAX_DESCRIPTION_LENGTH);
        }
        if (profile.tags().size() > TopologyLimits.MAX_TAGS) {
            return "vhost has too many tags (max %d)".formatted(TopologyLimits.MAX_TAGS);
        }
        return validateNames(profile.tags().toArray(String[]::new));
    }

    private static @Nullable String firstError(@Nullable String... errors) {
        for (String error : errors) {
            if (error != null) {
                return error;
            }
        }
        return null;
    }

    private static @Nullable String validateNames(String... names) {
        for (String name : names) {
            // UTF-8 needs at most three bytes per Java char.
            if (name.length() * 3 > TopologyLimits.MAX_NAME_BYTES) {
                int bytes = name.getBytes(StandardCharsets.UTF_8).length;
                if (bytes > TopologyLimits.MAX_NAME_BYTES) {
                    return "name or key is too long: max %d bytes, got %,d"
                            .formatted(TopologyLimits.MAX_NAME_BYTES, bytes);
                }
            }
        }
        return null;
    }

    private static @Nullable String validateTable(FieldTable table) {
        if (table.isEmpty()) {
            return null;
        }
        try {
            int bytes = FieldTableCodec.encode(table).length;
            return bytes > TopologyLimits.MAX_TABLE_BYTES
                    ? "arguments are too large: max %,d bytes, got %,d"
                            .formatted(TopologyLimits.MAX_TABLE_BYTES, bytes)
                    : null;
        } catch (IllegalArgumentException e) {
            return "arguments: " + e.getMessage();
        }
    }
}
