package io.mainstay.transactions.state;

import java.util.Locale;

/// What people are told of a value.
final class EnumLabels {

    private EnumLabels() {}

    static String of(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
