package io.mainstay.log.api;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;

/// Whom a quota is for: a user, a client id, or a client id of a user.
///
/// @param user a name, or [#DEFAULT]; `null`: whoever it is
/// @param client an id as clients give themselves, or [#DEFAULT]; `null`: whichever it is
public record QuotaEntity(@Nullable String user, @Nullable String client)
        implements Comparable<QuotaEntity> {

    /// Each one that has no quota under its own name. Kafka calls it the default.
    public static final String DEFAULT = "";

    private static final Comparator<@Nullable String> NAMES =
            Comparator.nullsFirst(Comparator.naturalOrder());

    @Override
    public int compareTo(QuotaEntity other) {
        int byUser = NAMES.compare(user, other.user);
        return byUser == 0 ? NAMES.compare(client, other.client) : byUser;
    }
}
