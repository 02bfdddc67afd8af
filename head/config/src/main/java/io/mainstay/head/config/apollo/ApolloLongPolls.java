package io.mainstay.head.config.apollo;

import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentListener;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.Documents;
import io.mainstay.head.config.ConfigCall;
import io.mainstay.head.config.ConfigRequestException;
import io.mainstay.head.config.ConfigResponse;
import io.mainstay.platform.Clock;
import io.vertx.core.Handler;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Holds requests to `/notifications/v2` until one of their Apollo namespaces changes.
///
/// A document listener wakes a poll at once. It misses gray releases by label, because a poll does
/// not carry the client's label; [#tick] finds those. Thread-safe.
final class ApolloLongPolls {
    /// Clients wait 90 s, and proxies often 60 s.
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(55);

    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final Documents documents;
    private final Clock clock;
    private final Set<Poll> waiting = ConcurrentHashMap.newKeySet();

    record NotificationJson(String namespaceName, long notificationId, MessagesJson messages) {}

    record MessagesJson(Map<String, Long> details) {}

    ApolloLongPolls(Documents documents, Clock clock) {
        this.documents = documents;
        this.clock = clock;
    }

    /// Returns the client's notification id by Apollo namespace. The request line bounds the size.
    static Map<String, Long> parse(String notifications) {
        Map<String, Long> known = new LinkedHashMap<>();
        try {
            for (JsonNode each : JSON.readTree(notifications)) {
                String name =
                        ApolloApplication.withoutSuffix(each.path("namespaceName").asString(""));
                if (!name.isEmpty()) {
                    known.merge(name, each.path("notificationId").asLong(-1), Math::min);
                }
            }
        } catch (JacksonException malformed) {
            known.clear();
        }
        if (known.isEmpty()) {
            throw new ConfigRequestException(
                    400,
                    "Invalid notifications: expected a JSON list of objects with namespaceName and notificationId");
        }
        return known;
    }

    void start(ConfigCall call, ApolloApplication application, DocumentReader reader) {
        Poll poll = new Poll(call, application, parse(call.parameter("notifications", "")));
        poll.check(reader);
        if (call.isOpen()) {
            poll.await(reader);
        }
    }

    /// Rechecks the polls after any change, a timeout or the loss of the majority.
    void tick() {
        if (waiting.isEmpty()) {
            return;
        }
        documents.read(
                Runnable::run,
                reader -> {
                    for (Poll poll : waiting) {
                        if (!reader.isCurrent()
                                || reader.revision() > poll.checkedRevision
                                || poll.isExpired()) {
                            poll.call.execute(() -> poll.check(reader));
                        }
                    }
                },
                _ -> waiting.forEach(Poll::wake));
    }

    /// Confined to its request's event loop, apart from what [#tick] reads.
    private final class Poll {
        private final ConfigCall call;
        private final ApolloApplication application;
        private final Map<String, Long> known;
        private final long startNanos = clock.nanoTime();
        private volatile long checkedRevision;

        Poll(ConfigCall call, ApolloApplication application, Map<String, Long> known) {
            this.call = call;
            this.application = application;
            this.known = known;
        }

        boolean isExpired() {
            return clock.nanoTime() - startNanos > TIMEOUT_NANOS;
        }

        void await(DocumentReader reader) {
            DocumentListener listener = documents.openListener(application.client(), _ -> wake());
            waiting.add(this);
            Handler<Void> stop =
                    _ -> {
                        waiting.remove(this);
                        listener.close();
                    };
            call.request().response().endHandler(stop).closeHandler(stop);
            for (String name : known.keySet()) {
                for (DocumentKey key : application.keys(name)) {
                    Document document = reader.resolve(key, application.client());
                    // The tick covers a key that exceeds the listener's limits.
                    if (listener.listen(key, document == null ? "" : document.md5())
                            == DocumentListener.Status.CHANGED) {
                        wake();
                    }
                }
            }
        }

        void wake() {
            call.execute(() -> call.read(this::check));
        }

        void check(DocumentReader reader) {
            if (!call.isOpen() || reader.revision() < checkedRevision) {
                return;
            }
            if (!reader.isCurrent()) {
                throw ConfigRequestException.partitioned();
            }
            checkedRevision = reader.revision();
            List<NotificationJson> changed = new ArrayList<>();
            known.forEach(
                    (name, knownId) -> {
                        long id = application.notificationId(reader, name);
                        // A higher id is from the Apollo server that the client used before.
                        if (id != knownId && Math.max(id, knownId) > 0) {
                            changed.add(
                                    new NotificationJson(
                                            name,
                                            id,
                                            new MessagesJson(
                                                    Map.of(
                                                            String.join(
                                                                    "+",
                                                                    application.id(),
                                                                    application.cluster(),
                                                                    name),
                                                            id))));
                        }
                    });
            if (!changed.isEmpty()) {
                call.respond(ConfigResponse.json(changed));
            } else if (isExpired()) {
                call.respondNotModified();
            }
        }
    }
}
