package io.mainstay.head.http.router;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The body of an error response.
///
/// @param problems every problem, if a change of gateway routes is rejected
public record ErrorJson(
        String code, String message, String allowed, @Nullable List<String> problems) {

    public ErrorJson(String code, String message, String allowed) {
        this(code, message, allowed, null);
    }
}
