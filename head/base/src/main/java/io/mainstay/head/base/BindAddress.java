package io.mainstay.head.base;

/// Classifies the address to which a listener binds.
public final class BindAddress {
    private BindAddress() {}

    /// Whether the listener needs an IPv4 socket. Java's default socket has both families, and takes
    /// 0.0.0.0 for every IPv6 address too.
    public static boolean isIpv4(String host) {
        return host.matches("[\\d.]+");
    }
}
