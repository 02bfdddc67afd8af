package io.mainstay.registry.api;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/// The status of a Consul check, from best to worst.
public enum ConsulHealth {
    PASSING,
    WARNING,
    CRITICAL;

    private final String externalName = name().toLowerCase(Locale.ROOT);

    public String externalName() {
        return externalName;
    }

    /// Returns the status with that [#externalName], or null.
    public static @Nullable ConsulHealth of(String name) {
        return switch (name) {
            case "passing" -> PASSING;
            case "warning" -> WARNING;
            case "critical" -> CRITICAL;
            default -> null;
        };
    }

    public static ConsulHealth worstOf(List<ConsulCheck> checks) {
        return checks.stream()
                .map(ConsulCheck::status)
                .max(Comparator.naturalOrder())
                .orElse(PASSING);
    }
}
