package io.mainstay.head.http.access;

/// The clients with one name on a port that requires no credentials.
record AnonymousClientJson(String port, String name, int count) {}
