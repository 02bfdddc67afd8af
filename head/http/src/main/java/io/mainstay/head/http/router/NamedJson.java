package io.mainstay.head.http.router;

/// The resource that a request changed.
public record NamedJson(String name) {}
