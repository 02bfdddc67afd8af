package io.mainstay.kernel.domain;

import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;

import java.util.List;
import java.util.Optional;

/// Creates one domain (a feature module, such as the registry) of a node. The server has a list of
/// factories and knows nothing else about the domains.
public interface DomainFactory {

    /// Returns the domain's configuration keys.
    default List<Setting> settings() {
        return List.of();
    }

    /// Returns the conflicts between values that are individually valid. Reads no files.
    default List<SettingViolation> check(SettingValues values) {
        return List.of();
    }

    /// Returns a new check, if the domain moves state between raft groups.
    default Optional<RecoveryCheck> recoveryCheck() {
        return Optional.empty();
    }

    /// Creates the domain without starting it.
    Domain open(DomainContext context);
}
