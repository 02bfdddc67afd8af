package io.mainstay.head.http.coordination;

/// A lock that was granted.
///
/// @param token the fencing token
record GrantedJson(long token) {}
