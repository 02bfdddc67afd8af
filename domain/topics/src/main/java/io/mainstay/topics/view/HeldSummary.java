package io.mainstay.topics.view;

import io.mainstay.topics.api.HeldRecords;

/// The held batches of one partition. A time is [Long#MAX_VALUE] if nothing is scheduled.
///
/// @param hasCommits whether half messages are committed, whose release waits for no clock
public record HeldSummary(
        HeldRecords.Counts counts, long nextReleaseMs, long nextCheckMs, boolean hasCommits) {}
