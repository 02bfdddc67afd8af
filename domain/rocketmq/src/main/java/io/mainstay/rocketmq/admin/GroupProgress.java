package io.mainstay.rocketmq.admin;

import io.mainstay.rocketmq.api.GroupConfig;
import io.mainstay.rocketmq.api.GroupMember;
import io.mainstay.topics.api.GroupLag;

import java.util.List;

/// The state of a consumer group.
///
/// @param lag without the group's retry topic
/// @param retries the retries that are scheduled or unread
public record GroupProgress(
        GroupLag lag,
        GroupConfig config,
        List<GroupMember> members,
        long retries,
        long deadLetters) {}
