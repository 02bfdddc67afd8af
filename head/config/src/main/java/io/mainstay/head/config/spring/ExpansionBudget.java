package io.mainstay.head.config.spring;

import io.mainstay.common.memory.HeapLimit;
import io.mainstay.configuration.properties.PropertyLimits;
import io.mainstay.head.config.ConfigRequestException;

/// Bounds the memory and work of one request. Aliases, imports, placeholders and list indexes can
/// all turn a small document into a huge response.
final class ExpansionBudget {
    private static final int CHARS_PER_VALUE = 64;
    private static final long MAX_CHARS = HeapLimit.DOCUMENT_EXPANSION.value();
    private static final String ADVICE = "; if the heap is small, a larger heap raises this limit";

    static final PropertyLimits PER_DOCUMENT =
            new PropertyLimits(MAX_CHARS / CHARS_PER_VALUE, MAX_CHARS, ADVICE);

    private long usedChars;

    /// Accounts for one value of the given length.
    void charge(long chars) {
        usedChars += CHARS_PER_VALUE + chars;
        if (usedChars > MAX_CHARS) {
            throw new ConfigRequestException(
                    500,
                    "The documents expand to more than %d characters%s"
                            .formatted(MAX_CHARS, ADVICE));
        }
    }
}
