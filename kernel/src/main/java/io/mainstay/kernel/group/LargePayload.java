package io.mainstay.kernel.group;

import java.nio.ByteBuffer;

/// The payload of a large command on its way into the log, see [LargeCommands].
///
/// @param bytes from position 0 to the limit; never changed
/// @param isStored true if the state machine gets the payload's address, false if it gets its bytes
record LargePayload(ByteBuffer bytes, boolean isStored) {

    int length() {
        return bytes.limit();
    }

    /// At most `maxBytes` from `position` on; empty at the end.
    ByteBuffer slice(int position, int maxBytes) {
        return bytes.slice(position, Math.min(maxBytes, length() - position));
    }
}
