package io.mainstay.head.http.router;

/// The body of a response that has only a status to report.
public record EmptyJson() {}
