package io.mainstay.kernel.group;

/// What a later release wrote, in a form that this one does not know. Nothing is broken: that release can read it.
public final class NewerFormatException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /// @param message was read, and what can be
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
