package io.mainstay.gateway.filter;

import io.mainstay.gateway.caller.ClientCredentialStore;
import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.QuantityParser;
import io.mainstay.gateway.plan.RoutePlan;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Looks up the settings of a [RoutePlan] (the gateway's complete configuration) by name. Names are
/// relaxed as in Spring: `response-timeout` equals `responseTimeout`.
public final class PlanSettings {

    private final SortedMap<String, String> values = new TreeMap<>();

    private ClientCredentialStore clients = ClientCredentialStore.NONE;

    /// Creates the settings of a whole plan, including its clients.
    public static PlanSettings of(RoutePlan plan) throws BadClauseException {
        PlanSettings settings = new PlanSettings(plan.settings());
        settings.clients = ClientCredentialStore.of(plan.settings());
        return settings;
    }

    public PlanSettings(Map<String, String> settings) {
        settings.forEach((key, value) -> values.put(normalize(key), value));
    }

    /// Normalizes a name for comparison.
    public static String normalize(String key) {
        return key.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
    }

    /// Returns the clients configured in the plan.
    ClientCredentialStore clients() {
        return clients;
    }

    public @Nullable String text(String key) {
        String value = values.get(normalize(key));
        return value == null || value.isBlank() ? null : value.strip();
    }

    public String text(String key, String defaultValue) {
        String value = text(key);
        return value == null ? defaultValue : value;
    }

    public boolean flag(String key, boolean defaultValue) {
        String value = text(key);
        return value == null ? defaultValue : value.equalsIgnoreCase("true");
    }

    public long durationMs(String key, long defaultValue) throws BadClauseException {
        String value = text(key);
        return value == null ? defaultValue : QuantityParser.durationMs(key, value);
    }

    public double number(String key, double defaultValue) throws BadClauseException {
        String value = text(key);
        try {
            return value == null ? defaultValue : Double.parseDouble(value);
        } catch (NumberFormatException notANumber) {
            throw new BadClauseException(key + " is '" + value + "', allowed: a number");
        }
    }

    /// Returns a list, given either comma-separated or as `key[0]`, `key[1]`.
    public List<String> texts(String key) {
        String normalized = normalize(key);
        List<String> texts = new ArrayList<>();
        values.subMap(normalized, normalized + "\uffff")
                .forEach(
                        (name, value) -> {
                            if (name.equals(normalized) || name.startsWith(normalized + "[")) {
                                for (String part : value.split(",")) {
                                    if (!part.isBlank()) {
                                        texts.add(part.strip());
                                    }
                                }
                            }
                        });
        return texts;
    }

    /// Returns the settings under a prefix, with the prefix removed from their names.
    public PlanSettings withPrefix(String prefix) {
        String normalized = normalize(prefix) + ".";
        Map<String, String> matching = new TreeMap<>();
        values.subMap(normalized, normalized + "\uffff")
                .forEach((name, value) -> matching.put(name.substring(normalized.length()), value));
        return new PlanSettings(matching);
    }

    /// Returns whether any setting exists under the prefix.
    boolean hasPrefix(String prefix) {
        String normalized = normalize(prefix) + ".";
        return !values.subMap(normalized, normalized + "\uffff").isEmpty();
    }

    public boolean isEmpty() {
        return values.isEmpty();
    }

    public SortedMap<String, String> all() {
        return values;
    }
}
