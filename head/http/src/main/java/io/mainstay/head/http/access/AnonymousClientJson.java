package io.mainstay.head.http.access;

/// The clients with one name on a port that requires no credentials.
///
/// @param protocol as in the list of connections
record AnonymousClientJson(String port, String protocol, String name, int count) {}
