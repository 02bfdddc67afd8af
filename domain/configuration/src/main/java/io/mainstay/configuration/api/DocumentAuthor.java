package io.mainstay.configuration.api;

/// The origin of a change, for the history.
///
/// @param user empty if the request was not authenticated
/// @param address the client's IP address; may be empty
public record DocumentAuthor(String user, String address) {
    private static final int MAX_CHARS = 128;

    /// Truncates both fields, since a client may have chosen them.
    public DocumentAuthor {
        user = user.substring(0, Math.min(user.length(), MAX_CHARS));
        address = address.substring(0, Math.min(address.length(), MAX_CHARS));
    }
}
