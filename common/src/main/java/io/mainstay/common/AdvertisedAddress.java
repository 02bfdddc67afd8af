package io.mainstay.common;

/// Derives the address at which clients reach a node's listener.
public final class AdvertisedAddress {
    private AdvertisedAddress() {}

    /// Returns the `host:port` of a listener's URL. A wildcard host is replaced by that of the node's peer address.
    public static String of(String listenerUrl, String peerAddress) {
        String address = listenerUrl.substring(listenerUrl.indexOf("://") + "://".length());
        String host = hostOf(address);
        boolean isWildcard = host.equals("0.0.0.0") || host.matches("\\[[0:]+]");
        return isWildcard ? hostOf(peerAddress) + address.substring(host.length()) : address;
    }

    private static String hostOf(String address) {
        return address.substring(0, address.lastIndexOf(':'));
    }
}
