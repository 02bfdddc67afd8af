package io.mainstay.head.gateway;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A line for each request, if that is turned on. Queries and headers are not in it: they may hold
/// secrets.
///
/// @param enabled `gateway.access-log`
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
