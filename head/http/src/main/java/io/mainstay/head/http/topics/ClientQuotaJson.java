package io.mainstay.head.http.topics;

import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.JsonRequestBody;
import io.mainstay.topics.api.QuotaEntity;
import io.mainstay.topics.api.QuotaKind;
import io.mainstay.topics.api.QuotaStore;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The quotas of a [QuotaEntity].
record ClientQuotaJson(
        @Nullable String user,
        @Nullable String client,
        @Nullable Double producerByteRate,
        @Nullable Double consumerByteRate,
        @Nullable Double requestPercentage) {
    private static final int MAX_NAME_LENGTH = 1_024;

    static ClientQuotaJson of(Map.Entry<QuotaEntity, Map<QuotaKind, Double>> entry) {
        Map<QuotaKind, Double> rates = entry.getValue();
        return new ClientQuotaJson(
                entry.getKey().user(),
                entry.getKey().client(),
                rates.get(QuotaKind.PRODUCED),
                rates.get(QuotaKind.FETCHED),
                rates.get(QuotaKind.TIME));
    }

    static ClientQuotaJson parse(JsonRequestBody body) throws BadRequestException {
        ClientQuotaJson quota =
                new ClientQuotaJson(
                        parseName(body, "user"),
                        parseName(body, "client"),
                        body.positiveNumber("producerByteRate"),
                        body.positiveNumber("consumerByteRate"),
                        body.positiveNumber("requestPercentage"));
        body.rejectUnknownFields();
        if (quota.user == null && quota.client == null) {
            throw new BadRequestException(
                    "user", "a quota must apply to a user, a client id, or both", "");
        }
        return quota;
    }

    private static @Nullable String parseName(JsonRequestBody body, String field)
            throws BadRequestException {
        String name = body.string(field);
        if (name != null && name.length() > MAX_NAME_LENGTH) {
            throw new BadRequestException(
                    field, field + " is too long", "at most " + MAX_NAME_LENGTH + " characters");
        }
        return name;
    }

    List<QuotaStore.Change> toChanges() {
        QuotaEntity entity = new QuotaEntity(user, client);
        return List.of(
                new QuotaStore.Change(entity, QuotaKind.PRODUCED, producerByteRate),
                new QuotaStore.Change(entity, QuotaKind.FETCHED, consumerByteRate),
                new QuotaStore.Change(entity, QuotaKind.TIME, requestPercentage));
    }

    String searchText() {
        return Objects.toString(user, "") + " " + Objects.toString(client, "");
    }
}
