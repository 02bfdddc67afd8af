package io.mainstay.kernel.group;

import java.nio.ByteBuffer;

/// The in-memory payload of a large command that is being proposed, see
/// [io.mainstay.kernel.group.LargeCommands].
///
/// @param bytes from position 0 to the limit; never modified
/// @param isStored true if the payload stays in the journal and the state machine gets its address,
///     false if it gets the bytes
public record LargePayload(ByteBuffer bytes, boolean isStored) {

    public int length() {
        return bytes.limit();
    }

    /// Returns at most `maxBytes` starting at `position`; empty at the end.
    public ByteBuffer slice(int position, int maxBytes) {
        return bytes.slice(position, Math.min(maxBytes, length() - position));
    }
}
