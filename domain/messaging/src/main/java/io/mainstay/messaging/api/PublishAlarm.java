package io.mainstay.messaging.api;

/// Blocks all publishers when disk space or memory is low, and those of a virtual host whose
/// namespace has reached its disk quota. Thread-safe.
public interface PublishAlarm {

    /// Returns the reason reported to the publishers of a virtual host, such as `low on disk`; an
    /// empty string if they are not blocked.
    String reason(String vhost);

    /// Registers a listener that runs on any thread after each change.
    void addListener(Runnable listener);

    /// Returns an alarm that is never raised.
    static PublishAlarm never() {
        return new PublishAlarm() {
            @Override
            public String reason(String vhost) {
                return "";
            }

            @Override
            public void addListener(Runnable listener) {
                // It never changes.
            }
        };
    }
}
