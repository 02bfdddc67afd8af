package io.mainstay.head.http.redis;

import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.keyspace.api.KeyspaceSession;
import io.mainstay.keyspace.api.NotifyFlags;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SubscriptionKind;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/// Adds event classes to a namespace's `notify-keyspace-events`, and keeps those that its clients have set.
final class RedisEventsCall implements KeyspaceSession.Listener {
    private static final int BODY_BYTES = 1 << 10;

    private record EventsBody(String classes) {}

    record EventsJson(String classes, boolean changed) {}

    private final KeyspaceAdminCall call;
    private final KeyspaceSession session;

    private RedisEventsCall(KeyspaceAdminCall call) {
        this.call = call;
        Consumer<Runnable> loop = call.request().onLoop(Runnable::run);
        session = call.keyspace().openSession(call.namespace(), loop::accept, this);
    }

    static void run(KeyspaceAdminCall call) {
        call.request()
                .readBody(
                        BODY_BYTES,
                        EventsBody.class,
                        body -> {
                            int flags = NotifyFlags.parse(body.classes());
                            if (flags < 0) {
                                throw new BadRequestException(
                                        "classes",
                                        "unsupported event class in '" + body.classes() + "'",
                                        "the letters Ag$lshzxeKEtn");
                            }
                            new RedisEventsCall(call).add(flags);
                        });
    }

    private void add(int flags) {
        session.whenCurrent(
                () -> {
                    int current = NotifyFlags.parse(session.description().keyspaceEvents());
                    EventsJson result =
                            new EventsJson(
                                    NotifyFlags.format(current | flags),
                                    (current | flags) != current);
                    session.setKeyspaceEvents(
                            result.classes(),
                            reply -> {
                                if (close(reply)) {
                                    call.request().respond(200, result);
                                }
                            });
                },
                this::close);
    }

    /// Responds and returns false if the reply is an error.
    private boolean close(Reply reply) {
        session.close();
        return call.requireSuccess(reply);
    }

    // The session has no subscriptions, and one command at a time.
    @Override
    public void onMessage(
            SubscriptionKind kind, byte @Nullable [] pattern, byte[] channel, byte[] message) {}

    @Override
    public void onMessagesLost(String reason) {}

    @Override
    public void onCapacity() {}
}
