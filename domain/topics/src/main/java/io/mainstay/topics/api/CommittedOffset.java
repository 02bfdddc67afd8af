package io.mainstay.topics.api;

/// A consumer group's offset in a partition, with the metadata of its commit.
public record CommittedOffset(long offset, String metadata) {
    public static final CommittedOffset NONE = new CommittedOffset(-1, "");
}
