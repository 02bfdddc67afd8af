package io.mainstay.head.http.gateway;

/// Whether one predicate matches a request.
record PredicateResultJson(String predicate, boolean holds) {}
