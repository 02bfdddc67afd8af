package io.mainstay.head.http.coordination;

/// A Bloom filter.
///
/// @param added number of additions
record BloomFilterJson(String name, long added) {}
