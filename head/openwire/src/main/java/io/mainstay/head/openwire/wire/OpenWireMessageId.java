package io.mainstay.head.openwire.wire;

import org.jspecify.annotations.Nullable;

/// @param text the `JMSMessageID`, if it is not that of the key
/// @param dispatchNumber the broker's sequence id, which the client only returns
public record OpenWireMessageId(@Nullable String text, Key key, long dispatchNumber) {

    /// The part by which clients compare ids and detect duplicates.
    public record Key(OpenWireId producer, long sequence) {}

    @Override
    public String toString() {
        return text != null ? text : key.producer + ":" + key.sequence;
    }
}
