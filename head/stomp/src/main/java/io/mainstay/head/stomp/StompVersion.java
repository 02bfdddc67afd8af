package io.mainstay.head.stomp;

import io.mainstay.messaging.client.ClientException;

import java.util.List;

/// A protocol version, newest first.
enum StompVersion {
    V1_2("1.2"),
    V1_1("1.1"),
    V1_0("1.0");

    static final String SUPPORTED = "1.0,1.1,1.2";

    final String text;

    StompVersion(String text) {
        this.text = text;
    }

    /// @param accepted the `accept-version` header
    static StompVersion negotiate(String accepted) throws ClientException {
        List<String> offered = List.of(accepted.replace(" ", "").split(","));
        for (StompVersion version : values()) {
            if (offered.contains(version.text)) {
                return version;
            }
        }
        throw StompErrors.unsupported(
                "accept-version '%s' (allowed: %s)".formatted(accepted, SUPPORTED));
    }
}
