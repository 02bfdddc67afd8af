package io.mainstay.server.migrate.planner;

/// One address at which an application uses a server.
///
/// @param host empty if the application finds the server in a registry
/// @param password empty for a client without credentials
/// @param scope the virtual host, or else the namespace
record MiddlewareClient(
        Middleware server,
        String application,
        boolean isInContainer,
        String host,
        int port,
        String user,
        String password,
        String scope) {
    static final String LOOPBACK = "localhost|127\\.[\\d.]+|\\[::1]";

    boolean isDiscovering() {
        return host.isEmpty();
    }

    boolean isOnLoopback() {
        return host.matches(LOOPBACK);
    }

    /// Returns `host:port`, with one spelling for the loopback addresses.
    String address() {
        return (isOnLoopback() ? "localhost" : host) + ":" + port;
    }

    @Override
    public String toString() {
        return server.title + (isDiscovering() ? " in the registry" : " at " + host + ":" + port);
    }
}
