package io.mainstay.head.web;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;

/// Where a request comes from, as the JDK says it: [io.mainstay.head.base.GuestRule] knows no Vert.x.
public final class RemoteAddresses {

    private RemoteAddresses() {}

    /// The sender's address and port; `null` if the request did not come over a network.
    public static java.net.@Nullable SocketAddress of(HttpServerRequest request) {
        return of(request.remoteAddress());
    }

    static java.net.@Nullable SocketAddress of(@Nullable SocketAddress remote) {
        if (remote == null || remote.hostAddress() == null) {
            return null;
        }
        try {
            // An IP address in text: nothing is looked up.
            return new InetSocketAddress(
                    InetAddress.getByName(remote.hostAddress()), remote.port());
        } catch (UnknownHostException noAddress) {
            return InetSocketAddress.createUnresolved(remote.hostAddress(), remote.port());
        }
    }
}
