package io.mainstay.head.gateway;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs one line per request, if enabled. Omits the query and the headers, which may contain
/// secrets.
///
/// @param enabled the value of `gateway.access-log`
record AccessLog(boolean enabled) {

    private static final Logger LOG = LoggerFactory.getLogger("gateway.access");

    void log(
            String client,
            String method,
            String path,
            int status,
            long durationNanos,
            String route,
            String instance) {
        if (enabled) {
            LOG.info(
                    "{} {} {} {} {} us {} {}",
                    client,
                    method,
                    path,
                    status,
                    durationNanos / 1_000,
                    route.isEmpty() ? "-" : route,
                    instance.isEmpty() ? "-" : instance);
        }
    }
}
