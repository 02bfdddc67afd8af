package io.mainstay.head.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.PublishAlarm;

import org.junit.jupiter.api.Test;

/// Tests when a connection is notified, and when it is blocked.
class PublisherBlockerTest {
    private boolean raised;
    private final PublishAlarm alarm =
            new PublishAlarm() {
                @Override
                public String reason(String vhost) {
                    return raised ? "low on disk" : "";
                }

                @Override
                public void addListener(Runnable listener) {}
            };
    private final LineSocket connection = new LineSocket(LineSocket.newMemory(), alarm);
    private final PublisherBlocker blocker = connection.blocker();

    private void setAlarm(boolean value) {
        raised = value;
        blocker.update();
    }

    @Test
    void connectionThatNeverPublishedIsUnaffected() {
        setAlarm(true);

        assertThat(connection.takeOutput()).isEmpty();
        assertThat(connection.isReadPaused()).isFalse();
    }

    @Test
    void earlierPublisherIsNotifiedButReadUntilItsNextPublish() {
        assertThat(blocker.onPublish()).isFalse();

        setAlarm(true);
        assertThat(connection.takeOutput()).containsExactly("blocked: low on disk");
        assertThat(connection.isReadPaused()).isFalse();

        assertThat(blocker.onPublish()).isTrue();
        connection.scheduleFlush();
        assertThat(connection.takeOutput()).isEmpty();
        assertThat(connection.isReadPaused()).isTrue();

        setAlarm(false);
        assertThat(connection.takeOutput()).containsExactly("unblocked");
        assertThat(connection.isReadPaused()).isFalse();
    }

    @Test
    void publishSeesAnAlarmBeforeItsNotificationArrives() {
        raised = true;
        assertThat(blocker.onPublish()).isTrue();
        raised = false;
        assertThat(blocker.onPublish()).isFalse();

        assertThat(connection.takeOutput()).containsExactly("blocked: low on disk", "unblocked");
    }

    @Test
    void publisherIsUnblockedOnlyWithALeaderAndWithoutAnAlarm() {
        blocker.onPublish();
        blocker.setLeaderless(true);
        setAlarm(true);
        blocker.setLeaderless(false);
        assertThat(connection.takeOutput())
                .containsExactly("blocked: waiting for a queue leader to be elected");

        setAlarm(false);
        assertThat(connection.takeOutput()).containsExactly("unblocked");
    }
}
