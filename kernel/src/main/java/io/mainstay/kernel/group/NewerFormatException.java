package io.mainstay.kernel.group;

/// Thrown for data that a later release wrote in a format that this release does not support. The
/// data is intact, and that release can read it.
public final class NewerFormatException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /// @param message the version that was found and the versions that are supported
    public NewerFormatException(String message) {
        super(message);
    }

    public NewerFormatException(int level) {
        this(
                "the data has format level "
                        + level
                        + ", but this release supports levels up to "
                        + FormatLevel.NEWEST);
    }
}
