package io.mainstay.head.http.coordination;

/// The result of testing a key against a Bloom filter.
record FilterMatchJson(boolean mayHave) {}
