package io.mainstay.head.http.coordination;

import io.mainstay.coordination.api.LockView;

/// A client that holds a lock or waits for it.
record LockHolderJson(String holder, String session, int permits, long token, String data) {

    static LockHolderJson of(LockView.Holder holder) {

        return new LockHolderJson(
                holder.holder(),
                "0x" + Long.toHexString(holder.session()),
                holder.permits(),
                holder.token(),
                holder.data());
    }
}
