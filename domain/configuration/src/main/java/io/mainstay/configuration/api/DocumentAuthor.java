package io.mainstay.configuration.api;

/// The origin of a change, for the history.
///
/// @param user empty if the request was not authenticated
/// @param address the client's IP address, or the URL that a tool copied the document from; may be empty
public record DocumentAuthor(String user, String address) {
    public static final int MAX_ADDRESS_CHARS = 256;

    private static final int MAX_USER_CHARS = 128;

    /// Truncates both fields, since a client may have chosen them.
    public DocumentAuthor {
        user = user.substring(0, Math.min(user.length(), MAX_USER_CHARS));
        address = address.substring(0, Math.min(address.length(), MAX_ADDRESS_CHARS));
    }
}
