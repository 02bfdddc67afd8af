package io.mainstay.head.web;

import io.vertx.core.http.HttpServerRequest;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// Protects a loopback node from DNS rebinding. A foreign site whose name resolves to 127.0.0.1
/// makes its requests appear same-origin, but their `Host` header still has the foreign name.
///
/// A node that other machines can reach has many names that it does not know, and needs no such
/// check: it serves nothing without credentials, and a browser never sends one host name's
/// credentials to another.
///
/// @param boundHost the bound address, in lower case
/// @param loopback whether only this machine can reach the node
public record HostHeaderCheck(String boundHost, boolean loopback) {

    private static final Pattern LOOPBACK =
            Pattern.compile(
                    "localhost|127\\.\\d{1,3}\\.\\d{1,3}\\.\\d{1,3}|\\[(::1|0:0:0:0:0:0:0:1)]");
    private static final Pattern PORT = Pattern.compile(":\\d{0,5}$");

    public static HostHeaderCheck of(String bind, boolean loopback) {
        String lower = bind.toLowerCase(Locale.ROOT);
        return new HostHeaderCheck(lower.contains(":") ? "[" + lower + "]" : lower, loopback);
    }

    public boolean isAllowed(HttpServerRequest request) {
        if (!loopback) {
            return true;
        }
        List<String> hosts = request.headers().getAll("Host");
        return hosts.size() == 1 && isLocalName(hosts.getFirst());
    }

    /// Ignores the port, because a tunnel to this machine uses a different one.
    private boolean isLocalName(String host) {
        String name = PORT.matcher(host.toLowerCase(Locale.ROOT)).replaceFirst("");
        return name.equals(boundHost) || LOOPBACK.matcher(name).matches();
    }

    /// Lists the allowed hosts, for error messages.
    public String describeAllowedHosts() {
        String defaults = "localhost, 127.0.0.1 or [::1]";
        return LOOPBACK.matcher(boundHost).matches() ? defaults : defaults + ", and " + boundHost;
    }
}
