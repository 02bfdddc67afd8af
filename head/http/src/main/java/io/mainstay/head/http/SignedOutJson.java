package io.mainstay.head.http;

/// The result of signing out.
record SignedOutJson(boolean session) {}
