package io.mainstay.log.share;

/// A record that no member of a share group gets any more and that is not among the group's dead
/// letters yet.
///
/// @param deliveryCount how often it was given
/// @param rejected by a member; otherwise it was given too often
public record DeadRecord(long offset, int deliveryCount, boolean rejected) {}
