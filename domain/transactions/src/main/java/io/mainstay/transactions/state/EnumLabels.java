package io.mainstay.transactions.state;

import java.util.Locale;

/// Formats enum constants for messages and audit entries.
final class EnumLabels {

    private EnumLabels() {}

    static String of(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
