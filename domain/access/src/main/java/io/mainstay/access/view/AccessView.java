package io.mainstay.access.view;

import io.mainstay.access.api.AccessKey;
import io.mainstay.access.api.NetworkRules;
import io.mainstay.access.api.PortAuthPolicy;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Quota;
import io.mainstay.access.api.UserInfo;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// All users at one revision. Immutable.
///
/// @param revision raft offset of the last change
/// @param users by name
/// @param ports the non-messaging ports that require credentials
/// @param tokens the owner of each token, by token digest
/// @param namespaces the quotas of each stored namespace
public record AccessView(
        long revision,
        SortedMap<String, UserRecord> users,
        PortAuthPolicy ports,
        Map<String, Principal> tokens,
        SortedMap<String, Map<Quota, Long>> namespaces,
        NetworkRules rules,
        SortedMap<String, AccessKey> accessKeys) {

    public static final AccessView EMPTY =
            of(
                    0,
                    new TreeMap<>(),
                    PortAuthPolicy.OPEN,
                    new TreeMap<>(),
                    NetworkRules.NONE,
                    new TreeMap<>());

    public static AccessView of(
            long revision,
            SortedMap<String, UserRecord> users,
            PortAuthPolicy ports,
            SortedMap<String, Map<Quota, Long>> namespaces,
            NetworkRules rules,
            SortedMap<String, AccessKey> accessKeys) {
        Map<String, Principal> tokens = new HashMap<>();
        for (UserRecord user : users.values()) {
            Principal principal = user.principal();
            user.tokens().values().forEach(digest -> tokens.put(digest, principal));
        }
        return new AccessView(
                revision,
                Collections.unmodifiableSortedMap(new TreeMap<>(users)),
                ports,
                Collections.unmodifiableMap(tokens),
                Collections.unmodifiableSortedMap(new TreeMap<>(namespaces)),
                rules,
                Collections.unmodifiableSortedMap(new TreeMap<>(accessKeys)));
    }

    /// Returns the public view of a user, without secrets.
    public static UserInfo toUserInfo(UserRecord user) {
        return new UserInfo(
                user.name(),
                user.role(),
                user.namespaces(),
                user.tags(),
                List.copyOf(user.tokens().keySet()),
                user.createdMs(),
                user.changedMs(),
                user.home());
    }
}
