package io.mainstay.head.http.coordination;

import io.mainstay.coordination.api.LockView;

/// A member of a group.
record GroupMemberJson(String member, String session, long token, String data) {

    static GroupMemberJson of(LockView.Holder holder) {

        return new GroupMemberJson(
                holder.holder(),
                "0x" + Long.toHexString(holder.session()),
                holder.token(),
                holder.data());
    }
}
