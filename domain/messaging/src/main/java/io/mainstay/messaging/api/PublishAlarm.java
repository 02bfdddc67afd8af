package io.mainstay.messaging.api;

/// Whether publishers must wait, because disk or memory are short. Thread-safe.
public interface PublishAlarm {

    boolean isBlocked();

    /// What clients are told, such as `low on disk`.
    String reason();

    /// `listener` runs on any thread after each change.
    void addListener(Runnable listener);

    /// The reason if publishers must wait, otherwise nothing.
    default String activeReason() {
        return isBlocked() ? reason() : "";
    }

    /// Never rings.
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
