package io.mainstay.common;

import org.jspecify.annotations.Nullable;

/// An enum whose constants are stored or sent as explicit numbers.
///
/// A released number never changes and is never reused, so constants can be renamed and reordered.
public interface NumberedEnum {

    /// The number on disk and on the wire.
    int number();

    /// Decodes a number that Mainstay wrote.
    ///
    /// @throws Check.InvariantViolation if no constant has that number
    static <E extends Enum<E> & NumberedEnum> E of(Class<E> type, long number) {
        E found = find(type, number);
        if (found == null) {
            throw new Check.InvariantViolation(
                    "no " + type.getName() + " has the number " + number);
        }
        return found;
    }

    /// Decodes a number that a client sent; returns `null` if no constant has it.
    static <E extends Enum<E> & NumberedEnum> @Nullable E find(Class<E> type, long number) {
        for (E constant : type.getEnumConstants()) {
            if (constant.number() == number) {
                return constant;
            }
        }
        return null;
    }
}
