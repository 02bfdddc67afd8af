package io.mainstay.head.kafka;

import io.mainstay.access.api.AuditLog;
import io.mainstay.common.Result;
import io.mainstay.topics.api.QuotaEntity;
import io.mainstay.topics.api.QuotaKind;
import io.mainstay.topics.api.QuotaStore;
import io.mainstay.topics.api.QuotaStore.Change;

import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Handles AlterClientQuotas and DescribeClientQuotas from Kafka's admin client and
/// `kafka-configs.sh`. Both require the admin role. [QuotaThrottle] enforces the quotas.
record QuotaCalls(QuotaStore quotas) {

    private static final int MAX_CHARACTERS = 1_024;

    void alter(KafkaCall call) {
        AlterClientQuotasRequestData request = call.data(AlterClientQuotasRequestData.class);
        List<AlterClientQuotasResponseData.EntryData> entries = new ArrayList<>();
        List<Change> changes = new ArrayList<>();
        for (AlterClientQuotasRequestData.EntryData entry : request.entries()) {
            AlterClientQuotasResponseData.EntryData result = responseEntryFor(entry);
            entries.add(result);
            try {
                changes.addAll(changes(entry));
            } catch (InvalidRequestException invalid) {
                result.setErrorCode(Errors.INVALID_REQUEST.code())
                        .setErrorMessage(invalid.getMessage());
            }
        }
        AlterClientQuotasResponseData response =
                new AlterClientQuotasResponseData().setEntries(entries);
        if (request.validateOnly() || changes.isEmpty()) {
            call.respond(response);
            return;
        }
        quotas.change(changes)
                .thenAccept(
                        outcome -> {
                            String problem = outcome.message();
                            AuditLog.log(
                                    call.context().principal().getName(),
                                    "Changing " + changes.size() + " quotas",
                                    problem.isEmpty() ? "done" : "not done");
                            if (!problem.isEmpty()) {
                                entries.stream()
                                        .filter(each -> each.errorCode() == Errors.NONE.code())
                                        .forEach(each -> fail(each, outcome));
                            }
                            call.respond(response);
                        });
    }

    private static void fail(
            AlterClientQuotasResponseData.EntryData entry, Result<Result.Empty> outcome) {
        entry.setErrorCode(SettingsErrors.of(outcome, Errors.INVALID_REQUEST).code())
                .setErrorMessage(outcome.message());
    }

    private static AlterClientQuotasResponseData.EntryData responseEntryFor(
            AlterClientQuotasRequestData.EntryData entry) {
        return new AlterClientQuotasResponseData.EntryData()
                .setEntity(
                        entry.entity().stream()
                                .map(
                                        each ->
                                                new AlterClientQuotasResponseData.EntityData()
                                                        .setEntityType(each.entityType())
                                                        .setEntityName(each.entityName()))
                                .toList());
    }

    private static List<Change> changes(AlterClientQuotasRequestData.EntryData entry) {
        String user = null;
        String client = null;
        for (AlterClientQuotasRequestData.EntityData part : entry.entity()) {
            String name = part.entityName();
            if (name != null && (name.isEmpty() || name.length() > MAX_CHARACTERS)) {
                throw new InvalidRequestException("Entity name must have 1 to 1024 characters");
            }
            String ownerName = name == null ? QuotaEntity.DEFAULT : name;
            switch (part.entityType()) {
                case ClientQuotaEntity.USER -> user = ownerName;
                case ClientQuotaEntity.CLIENT_ID -> client = ownerName;
                default ->
                        throw new InvalidRequestException(
                                "Unsupported entity type '%s' (allowed: 'user', 'client-id' or both)"
                                        .formatted(part.entityType()));
            }
        }
        if (user == null && client == null) {
            throw new InvalidRequestException("A quota must apply to a user, a client id, or both");
        }
        if (entry.ops().stream().map(OpData::key).distinct().count() < entry.ops().size()) {
            throw new InvalidRequestException("A quota key appears twice");
        }
        QuotaEntity owner = new QuotaEntity(user, client);
        // Removing a quota that cannot exist changes nothing.
        return entry.ops().stream()
                .filter(op -> !op.remove() || QuotaKind.of(op.key()) != null)
                .map(op -> change(owner, op))
                .toList();
    }

    private static Change change(QuotaEntity owner, OpData op) {
        QuotaKind kind = QuotaKind.of(op.key());
        if (kind == null) {
            throw new InvalidRequestException(
                    "Unknown quota '%s' (allowed: producer_byte_rate, consumer_byte_rate, request_percentage)"
                            .formatted(op.key()));
        }
        if (op.remove()) {
            return new Change(owner, kind, null);
        }
        if (!(op.value() > 0) || Double.isInfinite(op.value())) {
            throw new InvalidRequestException(
                    "%s must be above 0, but is %s".formatted(op.key(), op.value()));
        }
        return new Change(owner, kind, op.value());
    }

    void describe(KafkaCall call) {
        DescribeClientQuotasRequestData request = call.data(DescribeClientQuotasRequestData.class);
        validate(request.components());
        List<DescribeClientQuotasResponseData.EntryData> found = new ArrayList<>();
        quotas.current()
                .all()
                .forEach(
                        (owner, result) -> {
                            if (matches(owner, request)) {
                                found.add(
                                        new DescribeClientQuotasResponseData.EntryData()
                                                .setEntity(entityOf(owner))
                                                .setValues(
                                                        result.entrySet().stream()
                                                                .map(
                                                                        each ->
                                                                                value(
                                                                                        each
                                                                                                .getKey(),
                                                                                        each
                                                                                                .getValue()))
                                                                .toList()));
                            }
                        });
        call.respond(new DescribeClientQuotasResponseData().setEntries(found));
    }

    private static void validate(List<ComponentData> filter) {
        Set<String> types = new HashSet<>();
        for (ComponentData component : filter) {
            String type = component.entityType();
            if (type.isEmpty() || !types.add(type)) {
                throw new InvalidRequestException("An entity type is empty or appears twice");
            }
            if (!ClientQuotaEntity.isValidEntityType(type)) {
                throw new UnsupportedVersionException("Unknown entity type '%s'".formatted(type));
            }
            boolean valid =
                    switch (component.matchType()) {
                        case DescribeClientQuotasRequest.MATCH_TYPE_EXACT ->
                                component.match() != null;
                        case DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT,
                                DescribeClientQuotasRequest.MATCH_TYPE_SPECIFIED ->
                                component.match() == null;
                        default -> false;
                    };
            if (!valid) {
                throw new InvalidRequestException(
                        "Match type %d is unknown or inconsistent with the entity name"
                                .formatted(component.matchType()));
            }
        }
    }

    private static DescribeClientQuotasResponseData.ValueData value(QuotaKind kind, double value) {
        return new DescribeClientQuotasResponseData.ValueData().setKey(kind.key()).setValue(value);
    }

    private static List<DescribeClientQuotasResponseData.EntityData> entityOf(QuotaEntity owner) {
        List<DescribeClientQuotasResponseData.EntityData> parts = new ArrayList<>();
        add(parts, ClientQuotaEntity.USER, owner.user());
        add(parts, ClientQuotaEntity.CLIENT_ID, owner.client());
        return parts;
    }

    private static void add(
            List<DescribeClientQuotasResponseData.EntityData> parts,
            String type,
            @Nullable String name) {
        if (name != null) {
            parts.add(
                    new DescribeClientQuotasResponseData.EntityData()
                            .setEntityType(type)
                            .setEntityName(name.equals(QuotaEntity.DEFAULT) ? null : name));
        }
    }

    private static boolean matches(QuotaEntity owner, DescribeClientQuotasRequestData request) {
        int parts = (owner.user() == null ? 0 : 1) + (owner.client() == null ? 0 : 1);
        return request.components().stream().allMatch(each -> matches(owner, each))
                && (!request.strict() || parts == request.components().size());
    }

    private static boolean matches(QuotaEntity owner, ComponentData component) {
        String name =
                switch (component.entityType()) {
                    case ClientQuotaEntity.USER -> owner.user();
                    case ClientQuotaEntity.CLIENT_ID -> owner.client();
                    default -> null;
                };
        if (name == null) {
            return false;
        }
        return switch (component.matchType()) {
            case DescribeClientQuotasRequest.MATCH_TYPE_EXACT ->
                    !name.equals(QuotaEntity.DEFAULT) && name.equals(component.match());
            case DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT -> name.equals(QuotaEntity.DEFAULT);
            default -> true;
        };
    }
}
