package io.mainstay.head.http.documents;

/// A syntax error. Its line starts at 1, and is 0 if it is unknown.
record SyntaxProblemJson(int line, String message) {}
