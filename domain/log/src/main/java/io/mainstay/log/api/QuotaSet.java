package io.mainstay.log.api;

import static io.mainstay.log.api.QuotaEntity.DEFAULT;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// All quotas at a moment. Immutable.
public final class QuotaSet {

    public static final QuotaSet NONE = new QuotaSet(new TreeMap<>());

    private final SortedMap<QuotaEntity, Map<QuotaKind, Double>> all;

    /// @param all not changed any more; who is in it has a quota
    public QuotaSet(SortedMap<QuotaEntity, Map<QuotaKind, Double>> all) {
        this.all = Collections.unmodifiableSortedMap(all);
    }

    public SortedMap<QuotaEntity, Map<QuotaKind, Double>> all() {
        return all;
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    /// What holds for a client.
    ///
    /// @param sharedBy who share it: all clients with that user, that client id, or both; a part
    ///     that is `null` makes no difference
    public record EffectiveQuota(QuotaEntity sharedBy, double rate) {}

    /// The quota that is closest to a client, in Kafka's order: those of its user with its client id, then those of its user, then those of its client id. `null`: it has none.
    public @Nullable EffectiveQuota resolve(QuotaKind kind, String user, String client) {
        EffectiveQuota found = find(kind, user, user, client);
        if (found == null) {
            found = find(kind, DEFAULT, user, client);
        }
        return found == null ? find(kind, null, user, client) : found;
    }

    /// @param lookupUser under which users are looked for: that one, the others, or none
    private @Nullable EffectiveQuota find(
            QuotaKind kind, @Nullable String lookupUser, String user, String client) {
        QuotaEntity sharedBy = new QuotaEntity(lookupUser == null ? null : user, client);
        Double rate = rate(kind, lookupUser, client);
        if (rate == null) {
            rate = rate(kind, lookupUser, DEFAULT);
        }
        if (rate == null && lookupUser != null) {
            sharedBy = new QuotaEntity(user, null);
            rate = rate(kind, lookupUser, null);
        }
        return rate == null ? null : new EffectiveQuota(sharedBy, rate);
    }

    private @Nullable Double rate(QuotaKind kind, @Nullable String user, @Nullable String client) {
        Map<QuotaKind, Double> rates = all.get(new QuotaEntity(user, client));
        return rates == null ? null : rates.get(kind);
    }
}
