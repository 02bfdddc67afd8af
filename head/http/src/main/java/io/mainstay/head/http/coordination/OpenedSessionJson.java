package io.mainstay.head.http.coordination;

/// A session that was just opened.
///
/// @param session the secret that identifies the session in later requests
record OpenedSessionJson(String session, int timeoutMs) {}
