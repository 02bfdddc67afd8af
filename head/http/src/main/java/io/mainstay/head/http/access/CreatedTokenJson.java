package io.mainstay.head.http.access;

/// A token that was just created. It cannot be read again.
record CreatedTokenJson(String user, String label, String token, long revision) {}
