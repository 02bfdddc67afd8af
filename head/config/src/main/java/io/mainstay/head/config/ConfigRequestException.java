package io.mainstay.head.config;

import io.mainstay.configuration.api.DocumentReader;

/// Fails a request with an HTTP status. The message may quote a document, so it is never logged.
public final class ConfigRequestException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;

    public ConfigRequestException(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    /// Reports something as missing, unless the view may be outdated.
    public static ConfigRequestException notFound(DocumentReader reader, String message) {
        return reader.isCurrent() ? new ConfigRequestException(404, message) : partitioned();
    }

    public static ConfigRequestException partitioned() {
        return new ConfigRequestException(
                503, "This node cannot reach a majority of the cluster; try another node");
    }

    public int status() {
        return status;
    }
}
