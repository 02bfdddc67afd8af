package io.mainstay.head.tcp;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;

/// The properties of a socket that may log its client in. A browser lends its address and its
/// certificate to any page, and a proxy lends its address to any client.
public enum SocketTrust {
    ADDRESS_AND_CERTIFICATE,
    CERTIFICATE,
    NONE;

    static final AttributeKey<SocketTrust> KEY = AttributeKey.valueOf(SocketTrust.class, "trust");

    public static SocketTrust of(Channel channel) {
        return channel.hasAttr(KEY) ? channel.attr(KEY).get() : ADDRESS_AND_CERTIFICATE;
    }
}
