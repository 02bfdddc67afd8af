package io.mainstay.head.http.coordination;

/// The result of storing a value in a cache.
///
/// @param kept false if the key was invalidated during the load
record StoredJson(boolean kept) {}
