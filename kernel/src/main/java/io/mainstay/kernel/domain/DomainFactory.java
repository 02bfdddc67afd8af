package io.mainstay.kernel.domain;

import io.mainstay.common.setting.SettingViolation;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;

import java.util.List;

/// Makes a domain of a node. The server has a list of these and knows no more of any of them.
public interface DomainFactory {

    /// Its own keys.
    default List<Setting> settings() {
        return List.of();
    }

    /// What is wrong with values that are right each for itself. Reads no files.
    default List<SettingViolation> check(SettingValues values) {
        return List.of();
    }

    /// Makes the domain; nothing runs yet.
    Domain open(DomainContext context);
}
