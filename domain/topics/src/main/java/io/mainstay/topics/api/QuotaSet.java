package io.mainstay.topics.api;

import static io.mainstay.topics.api.QuotaEntity.DEFAULT;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// An immutable snapshot of all client quotas.
public final class QuotaSet {

    public static final QuotaSet NONE = new QuotaSet(new TreeMap<>());

    private final SortedMap<QuotaEntity, Map<QuotaKind, Double>> all;

    /// @param all must not be modified afterwards; each entity in it has at least one quota
    public QuotaSet(SortedMap<QuotaEntity, Map<QuotaKind, Double>> all) {
        this.all = Collections.unmodifiableSortedMap(all);
    }

    public SortedMap<QuotaEntity, Map<QuotaKind, Double>> all() {
        return all;
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    /// The quota that applies to a client.
    ///
    /// @param sharedBy the clients that share the quota: all with that user, that client id, or
    ///     both; a `null` part matches any
    public record EffectiveQuota(QuotaEntity sharedBy, double rate) {}

    /// Returns the most specific quota for a client, or `null` if it has none. The precedence is
    /// Kafka's: user and client id, then user, then client id.
    public @Nullable EffectiveQuota resolve(QuotaKind kind, String user, String client) {
        EffectiveQuota found = find(kind, user, user, client);
        if (found == null) {
            found = find(kind, DEFAULT, user, client);
        }
        return found == null ? find(kind, null, user, client) : found;
    }

    /// @param lookupUser the user part to look up: the client's user, the default, or `null`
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
