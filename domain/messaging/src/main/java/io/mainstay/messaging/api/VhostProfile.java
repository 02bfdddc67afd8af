package io.mainstay.messaging.api;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// What a virtual host says of itself.
///
/// @param tags words for people and tools, in the order in which they were given
/// @param defaultQueueType what a queue becomes that is declared without `x-queue-type` and may be of that type; `null`: classic
public record VhostProfile(
        String description, List<String> tags, QueueView.@Nullable Type defaultQueueType) {

    public static final VhostProfile NONE = new VhostProfile("", List.of(), null);

    public VhostProfile {
        tags = List.copyOf(tags);
    }

    /// The same with other tags.
    public VhostProfile withTags(List<String> newTags) {
        return new VhostProfile(description, newTags, defaultQueueType);
    }

    /// The same with another default type of queues.
    public VhostProfile withDefaultQueueType(QueueView.@Nullable Type type) {
        return new VhostProfile(description, tags, type);
    }

    /// That of a virtual host, or [#NONE] if there is no such one.
    public static VhostProfile of(@Nullable VhostView vhost) {
        return vhost == null ? NONE : vhost.profile();
    }

    /// What a new queue becomes whose client names no type: a queue that cannot be of the virtual host's type is a classic one.
    public QueueView.Type defaultTypeFor(TopologyChange.DeclareQueue request) {
        return defaultQueueType != null && canUseDefaultType(request) ? defaultQueueType : QueueView.Type.CLASSIC;
    }

    /// Names that begin so are the broker's: a client that wants one asks for a queue of its own.
    private static boolean canUseDefaultType(TopologyChange.DeclareQueue request) {
        return request.durable()
                && !request.autoDelete()
                && request.owner().isEmpty()
                && !request.name().startsWith("amq.");
    }

    public VhostProfile withDescription(String newDescription) {
        return new VhostProfile(newDescription, tags, defaultQueueType);
    }
}
