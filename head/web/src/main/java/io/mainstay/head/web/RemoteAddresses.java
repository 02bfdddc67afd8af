package io.mainstay.head.web;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;

/// Converts a request's remote address to the JDK type, because [io.mainstay.head.base.GuestRule]
/// does not depend on Vert.x.
public final class RemoteAddresses {

    private RemoteAddresses() {}

    /// Returns the client's address and port, or `null` if the request did not come over a network.
    public static java.net.@Nullable SocketAddress of(HttpServerRequest request) {
        return of(request.remoteAddress());
    }

    static java.net.@Nullable SocketAddress of(@Nullable SocketAddress remote) {
        if (remote == null || remote.hostAddress() == null) {
            return null;
        }
        try {
            // The string is an IP literal, so there is no DNS lookup.
            return new InetSocketAddress(
                    InetAddress.getByName(remote.hostAddress()), remote.port());
        } catch (UnknownHostException noAddress) {
            return InetSocketAddress.createUnresolved(remote.hostAddress(), remote.port());
        }
    }
}
