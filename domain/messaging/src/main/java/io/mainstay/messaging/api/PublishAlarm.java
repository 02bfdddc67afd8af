package io.mainstay.messaging.api;

/// The resource alarm that blocks publishers when disk space or memory is low. Thread-safe.
public interface PublishAlarm {

    boolean isBlocked();

    /// The reason reported to clients, such as `low on disk`.
    String reason();

    /// Registers a listener that runs on any thread after each change.
    void addListener(Runnable listener);

    /// Returns the reason if publishers are blocked, otherwise an empty string.
    default String activeReason() {
        return isBlocked() ? reason() : "";
    }

    /// Returns an alarm that is never raised.
    static PublishAlarm never() {
        return new PublishAlarm() {
            @Override
            public boolean isBlocked() {
                return false;
            }

            @Override
            public String reason() {
                return "";
            }

            @Override
            public void addListener(Runnable listener) {
                // It never changes.
            }
        };
    }
}
