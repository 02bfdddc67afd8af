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

/// The settings of a plan by their names, compared as Spring does: `response-timeout` is `responseTimeout`.
public final class PlanSettings {

    private final SortedMap<String, String> values = new TreeMap<>();

    private ClientCredentialStore clients = ClientCredentialStore.NONE;

    /// Of a whole plan, with its clients.
    public static PlanSettings of(RoutePlan plan) throws BadClauseException {
        PlanSettings settings = new PlanSettings(plan.settings());
        settings.clients = ClientCredentialStore.of(plan.settings());
        return settings;
    }

    public PlanSettings(Map<String, String> settings) {
        settings.forEach((key, value) -> values.put(normalize(key), value));
    }

    /// A name as it is compared.
    public static String normalize(String key) {
        return key.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
    }

    /// Those that the plan names.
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

    /// One value with commas, or many as `key[0]`, `key[1]`.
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

    /// Those whose names begin so, by the rest of their names.
    public PlanSettings withPrefix(String prefix) {
        String normalized = normalize(prefix) + ".";
        Map<String, String> matching = new TreeMap<>();
        values.subMap(normalized, normalized + "\uffff")
                .forEach((name, value) -> matching.put(name.substring(normalized.length()), value));
        return new PlanSettings(matching);
    }

    /// Whether there are some whose names begin so.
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
