package io.mainstay.server.config;

import io.mainstay.common.Check;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.configuration.git.GitSettings;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The validated value and the origin of every key.
public final class ResolvedConfig implements SettingValues {

    private final SettingsCatalog settings;
    private final Map<String, Value> values;

    ResolvedConfig(SettingsCatalog settings, Map<String, Value> values) {
        this.settings = settings;
        this.values = values;
    }

    /// @param text the value as written, already validated against `setting`
    public record Value(Setting setting, String text, ConfigOrigin origin) {

        /// Returns the value with its secrets masked.
        public String display() {
            return setting.display(text);
        }

        @Override
        public String toString() {
            return setting.key() + "=" + display();
        }
    }

    public SettingsCatalog settings() {
        return settings;
    }

    /// Returns the values in the order of [SettingsCatalog#all()].
    public List<Value> all() {
        return settings.all().stream().map(setting -> value(setting.key())).toList();
    }

    public Value value(String key) {
        return Check.present(values.get(key), "no setting %s", key);
    }

    /// Returns where the operator has configured a key, which a migration plan then cannot set. A Git
    /// URL covers all keys of the mirror, so that one repository's password is never sent to another.
    public Optional<ConfigOrigin> overridingOrigin(String key) {
        return Stream.of(key, key.startsWith(GitSettings.PREFIX) ? GitSettings.URL_KEY : key)
                .map(each -> value(each).origin())
                .filter(ConfigOrigin::isConfigured)
                .findFirst();
    }

    @Override
    public Setting setting(String key) {
        return value(key).setting();
    }

    @Override
    public boolean isExplicitlySet(String key) {
        return value(key).origin().layer() != ConfigOrigin.Layer.DEFAULT;
    }

    @Override
    public String text(String key) {
        return value(key).text();
    }
}
