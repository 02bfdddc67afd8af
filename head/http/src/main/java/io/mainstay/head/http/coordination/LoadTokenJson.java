package io.mainstay.head.http.coordination;

/// A cache miss. The caller must load the value, and store it with this token.
record LoadTokenJson(String load) {}
