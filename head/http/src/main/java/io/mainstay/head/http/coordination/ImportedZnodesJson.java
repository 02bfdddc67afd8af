package io.mainstay.head.http.coordination;

/// The result of importing znodes.
record ImportedZnodesJson(int imported, long zxid) {}
