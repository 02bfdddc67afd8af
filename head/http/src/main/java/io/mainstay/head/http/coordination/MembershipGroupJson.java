package io.mainstay.head.http.coordination;

import io.mainstay.coordination.api.LockView;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A group that clients join with their sessions.
///
/// @param changed the token of the last change, for `changedAfter`
record MembershipGroupJson(String name, long changed, List<GroupMemberJson> members) {

    static MembershipGroupJson of(String name, @Nullable LockView group) {

        return new MembershipGroupJson(
                name,
                group == null ? 0 : group.lastChangeToken(),
                group == null
                        ? List.of()
                        : group.held().stream().map(GroupMemberJson::of).toList());
    }
}
