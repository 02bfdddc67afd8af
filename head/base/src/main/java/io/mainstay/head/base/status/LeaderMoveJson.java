package io.mainstay.head.base.status;

/// A transfer of the leadership of a raft group.
public record LeaderMoveJson(String group, String from, String to, long percent) {}
