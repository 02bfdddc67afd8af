package io.mainstay.head.http.coordination;

/// The result of releasing a lock.
record ReleasedJson(boolean released) {}
