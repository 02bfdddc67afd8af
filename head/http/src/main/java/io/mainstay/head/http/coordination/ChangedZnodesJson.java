package io.mainstay.head.http.coordination;

/// The result of changing znodes.
record ChangedZnodesJson(String path, int changes) {}
