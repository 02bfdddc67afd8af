package io.mainstay.topics.api;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;

/// The entity that a quota applies to: a user, a client id, or a pair of both.
///
/// @param user a user name or [#DEFAULT]; `null` if the quota is not per user
/// @param client a client id or [#DEFAULT]; `null` if the quota is not per client id
public record QuotaEntity(@Nullable String user, @Nullable String client)
        implements Comparable<QuotaEntity> {

    /// Kafka's default entity: matches each user or client id that has no quota of its own.
    public static final String DEFAULT = "";

    private static final Comparator<@Nullable String> NAMES =
            Comparator.nullsFirst(Comparator.naturalOrder());

    @Override
    public int compareTo(QuotaEntity other) {
        int byUser = NAMES.compare(user, other.user);
        return byUser == 0 ? NAMES.compare(client, other.client) : byUser;
    }
}
