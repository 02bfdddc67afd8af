package io.mainstay.head.openwire.wire;

/// The id of a producer or a consumer.
public record OpenWireId(String connection, long session, long value) {

    @Override
    public String toString() {
        return connection + ":" + session + ":" + value;
    }
}
