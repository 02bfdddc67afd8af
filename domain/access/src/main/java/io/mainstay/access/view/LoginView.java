package io.mainstay.access.view;

import io.mainstay.access.api.RoleMapping;
import io.mainstay.common.PersistentMap;

/// The role mappings and logins at one point of the log. Immutable.
///
/// @param revision the raft offset of the last change that may affect an open connection
/// @param mappings by subject
/// @param logins by id
public record LoginView(
        long revision,
        PersistentMap<String, RoleMapping> mappings,
        PersistentMap<String, StoredLogin> logins) {
    public static final LoginView EMPTY =
            new LoginView(0, PersistentMap.empty(), PersistentMap.empty());
}
