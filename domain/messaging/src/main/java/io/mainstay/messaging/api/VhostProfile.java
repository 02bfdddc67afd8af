package io.mainstay.messaging.api;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The metadata of a virtual host.
///
/// @param tags free-form labels for operators and tools, in the given order
/// @param defaultQueueType the type of an eligible queue that is declared without `x-queue-type`;
///     `null` for classic
public record VhostProfile(
        String description, List<String> tags, QueueView.@Nullable Type defaultQueueType) {

    public static final VhostProfile NONE = new VhostProfile("", List.of(), null);

    public VhostProfile {
        tags = List.copyOf(tags);
    }

    /// Returns a copy with different tags.
    public VhostProfile withTags(List<String> newTags) {
        return new VhostProfile(description, newTags, defaultQueueType);
    }

    /// Returns a copy with a different default queue type.
    public VhostProfile withDefaultQueueType(QueueView.@Nullable Type type) {
        return new VhostProfile(description, tags, type);
    }

    /// Returns the virtual host's profile, or [#NONE] if `vhost` is `null`.
    public static VhostProfile of(@Nullable VhostView vhost) {
        return vhost == null ? NONE : vhost.profile();
    }

    /// Returns the type of a new queue that is declared without one: the default type if the queue
    /// is eligible for it, otherwise classic.
    public QueueView.Type defaultTypeFor(TopologyChange.DeclareQueue request) {
        return defaultQueueType != null && canUseDefaultType(request)
                ? defaultQueueType
                : QueueView.Type.CLASSIC;
    }

    /// The prefix `amq.` marks a server-named queue, which a client requests for its private use.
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
