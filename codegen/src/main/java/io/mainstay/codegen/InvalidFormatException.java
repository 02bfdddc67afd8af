package io.mainstay.codegen;

/// A declaration that has no unambiguous encoding. It becomes a compiler error.
final class InvalidFormatException extends RuntimeException {

    InvalidFormatException(String format, Object... arguments) {
        super(format.formatted(arguments));
    }
}
