package io.mainstay.log.api;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Settings of consumer groups and share groups that differ from the usual ones. Thread-safe.
public interface GroupSettingStore {

    /// How many groups may have some.
    int MAX_GROUPS = 10_000;

    /// What is set for a group, by the names of [GroupSetting].
    Map<String, String> overrides(String group);

    /// @param changes `null`: as usual again
    /// @return empty when this node goes by it, otherwise why nothing happened
    CompletableFuture<String> change(String group, Map<String, @Nullable String> changes);

    /// The value that holds.
    default String value(String group, GroupSetting setting) {
        return overrides(group).getOrDefault(setting.key(), setting.defaultValue());
    }

    /// The value of a setting that is a number.
    default int number(String group, GroupSetting setting) {
        return Integer.parseInt(value(group, setting));
    }
}
