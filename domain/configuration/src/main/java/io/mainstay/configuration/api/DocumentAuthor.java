package io.mainstay.configuration.api;

/// The origin of a change, for the history.
///
/// @param user empty if the request was not authenticated
/// @param address the client's IP address; may be empty
public record DocumentAuthor(String user, String address) {}
