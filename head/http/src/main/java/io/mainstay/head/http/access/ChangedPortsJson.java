package io.mainstay.head.http.access;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The ports that were closed or opened.
record ChangedPortsJson(
        @Nullable List<String> closed, @Nullable List<String> open, long revision) {}
